### Translated from English by a language model. No native speaker has read these texts.

wallet-apple = Ajouter à Cartes d’Apple
wallet-google = Ajouter à Google Wallet
wallet-failed = Nous ne pouvons pas ajouter ce billet à votre portefeuille
wallet-failed-why = Votre billet reste valable. Réessayez plus tard, ou présentez sa page ou son PDF à l’entrée.
wallet-busy = Votre carte arrive dans un instant
wallet-busy-why = De nombreux billets sont ajoutés en ce moment. Cette page réessaie d’elle-même. Votre billet est aussi valable sans la carte.
wallet-back = Retour au billet
wallet-start = Début
wallet-departure = Départ
wallet-end = Fin
wallet-venue = Lieu
wallet-tier = Billet
wallet-section = Zone
wallet-row = Rang
wallet-seat = Place
wallet-details = Détails
wallet-changes = Changements
wallet-changes-why = Cette carte ne se met pas à jour. Si la date ou le lieu change, ajoutez de nouveau le billet. Après un retour ou un transfert, son code ne permet plus d’entrer.
wallet-moved = Si vous avez un billet dans le portefeuille de votre téléphone, ajoutez-le de nouveau pour y voir les nouvelles informations.
embed-buy = Réserver
embed-details = Voir les détails
