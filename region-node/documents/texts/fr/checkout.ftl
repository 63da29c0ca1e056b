### Translated from English by a language model. No native speaker has read these texts.

other-choice-held = Vous avez déjà réservé { tickets }
other-choice-queued = Vous êtes déjà dans la file pour { tickets }
other-choice-entered = Vous participez déjà au tirage pour { tickets }
other-choice-keep = Garder ce choix
other-choice-new = Votre nouveau choix
other-choice-take = Prendre le nouveau choix
other-choice-give-back = Vous libérez les billets réservés et faites une nouvelle demande. Les personnes qui attendent sont servies d’abord.
other-choice-replace = Le nouveau choix remplace votre participation.
other-choice-paying = Vous ne pouvez pas changer maintenant, car votre paiement est en cours de traitement.
other-choice-unavailable = Ces billets ne sont pas en vente actuellement.
other-choice-wait = Vous avez déjà laissé des billets impayés. Si vous libérez aussi ceux-ci, vous ne pourrez choisir à nouveau qu’après { $minutes } minutes.

no-withdrawal = Vous ne disposez pas du droit légal de rétractation, car ces billets concernent un événement à date déterminée.
conditions = Conditions : { $conditions }
conditions-changed = Les conditions ont changé. Veuillez les lire avant de continuer.
