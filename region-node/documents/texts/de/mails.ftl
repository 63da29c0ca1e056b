### Translated from English by a language model. No native speaker has read these texts.

mail-open-tickets = Meine Tickets öffnen
mail-open-order = Meine Bestellung öffnen
mail-open-entry = Meine Teilnahme öffnen
mail-open-concert = Zum Konzert
mail-open-document = Im Shop öffnen
mail-code-picture = Code für den Einlass. Er steht auch in der angehängten PDF-Datei.
mail-other-browser = Wenn Sie in einem anderen Browser fortfahren, senden wir Ihnen zuerst einen Code.

## Voided tickets
mail-voided-why = Es wurde nichts erstattet. Bei Fragen wenden Sie sich bitte an den Veranstalter.

## Transfers
accept-email-why = Optional: Mit Ihrer Adresse senden wir Ihnen das Ticket auch zu und informieren Sie, falls das Konzert verlegt oder abgesagt wird.
mail-given = Ihr Ticket wurde angenommen
mail-received = Sie haben ein Ticket erhalten
mail-received-more = Um dieses Ticket weiterzugeben, öffnen Sie „Meine Tickets“ in dem Browser, in dem Sie es angenommen haben.
mail-received-void = Das Ticket, das Sie erhalten haben, ist nicht mehr gültig. Eine etwaige Erstattung geht an die Person, die es gekauft hat.
mail-received-ended = Ihr Ticket ist nicht mehr gültig

## A waiting buyer is away
mail-place-kept = Kommen Sie zurück, Ihr Platz bleibt erhalten
mail-place-kept-why = Tickets gehen an die, die da sind, und Ihre Seite der Warteschlange ist nicht mehr geöffnet. Ihr Platz bleibt erhalten. Sie haben noch eine Chance, aber wir können Ihnen keine Tickets versprechen. Kehren Sie zur Warteschlange zurück und lassen Sie die Seite geöffnet.
back-to-queue = Zurück zur Warteschlange
