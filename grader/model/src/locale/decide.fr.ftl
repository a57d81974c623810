# The page on which the instructor decides. The page gets the messages that start with `decide-`,
# whose only variants are the singular and the plural of `$count`.

## Answers, as their buttons name them

answer-stands = La note est maintenue
answer-on-time = Le travail était à l'heure
answer-late =
    { $count ->
        [one] Le travail avait { $count } jour de retard
       *[other] Le travail avait { $count } jours de retard
    }
answer-time = Le travail est arrivé le { $date }
answer-time-of = La tentative { $number } est arrivée le { $date }
answer-attempt = Compter la tentative { $number }
answer-branch = Compter `{ $branch }`
answer-draft = Le brouillon compte
answer-no-work = Le brouillon n'a pas été remis, et ne compte pas
answer-refused = Le travail est arrivé après le rapport, et ne compte pas
answer-adjusted = Garder l'ajustement
answer-absent = Rien n'a été rendu
answer-no-other-work = Il n'y a pas de travail à compter
answer-upload = `{ $name }` est son travail
answer-not-theirs = Ce n'est pas son travail
answer-nobody = Ce n'est le travail de personne dans la classe
answer-unread = S'il existe un autre travail, notez un téléchargement qui le contient, ou fixez la note.
answer-mistake = S'il s'agit d'une erreur, corrigez-en la cause, ou fixez la note.

## Remarks without the remedy that a button has

cause-absent = aucun travail n'a été trouvé, mais le dernier téléchargement ou la dernière collecte date peut-être d'un moment où il pouvait encore arriver
cause-awaiting = la notation manuelle est incomplète
cause-dropped-work = { $problem }
cause-earlier-attempt = un téléchargement contient l'ancienne tentative { $earlier } à la place de la tentative { $counted } : il est ancien, ou l'étudiant est revenu en arrière
cause-excess-points = { $points } points de plus porteraient la note au-delà du maximum ; fixez plutôt la note, s'il s'agit de la nouvelle note
cause-late-in-lms = la plateforme signale un retard, et la classe n'a pas la date de remise
cause-no-owner = `{ $name }` ne correspond à personne dans la liste
cause-other-attempt = { $adjustment } ne vaut que pour la tentative { $named }, mais c'est la tentative { $counted } qui compte
cause-other-work = { $adjustment } a été fait pour { $work }, et ne s'applique pas au travail qui compte
cause-possible-owner = `{ $name }` est peut-être le travail de { $ids }, mais { $reason }
cause-same-time = la tentative qui compte porte la date d'une tentative antérieure, ce qui n'est juste que si vous avez réparé le dépôt
cause-unaccepted = la tentative { $last } est arrivée après le premier rapport définitif, qui montre les vérifications cachées
cause-unknown-latest = rien n'indique quelle tentative est la dernière
cause-unseen-attempt = la tentative { $number } est arrivée depuis que vous avez choisi la tentative { $chosen }

## Texts of the server

deciding-title =
    { $kind ->
        [failed] Y a-t-il un travail illisible ?
        [conflict] Quel travail compte ?
        [unmatched] À qui est ce dépôt ?
        [unsubmitted] Le brouillon compte-t-il ?
        [unread] Un autre travail doit-il compter ?
        [undated] Quand le travail a-t-il été rendu ?
        [late] Quel est le retard du travail ?
        [early] La date est-elle celle de ce devoir ?
        [unverified] Quand le commit a-t-il été poussé ?
        [returned] Le travail arrivé après le rapport compte-t-il ?
        [identity] La liste est-elle juste ?
        [absent] Rien n'a-t-il été rendu ?
       *[other] La décision vaut-elle toujours ?
    }
deciding-revealed = Les rapports montreraient aussi { $names }.
deciding-no-file = la classe n'a pas ce fichier ; un étudiant dont la note est en suspens n'a pas de rapport

## Links

decide-page = Décisions
decide-link-with-names = Décisions (avec les noms)
decide-link-marking = Notation
decide-link-class = Page de la classe
decide-link-term = Relevé de notes
decide-link-code = Code
decide-link-report = Rapport
decide-link-start = Retour à la première page
decide-cannot-show = Le fichier ne peut pas être affiché : { $reason }.

## Questions

decide-questions =
    { $count ->
        [one] { $count } question ouverte
       *[other] { $count } questions ouvertes
    }
decide-no-questions = Aucune question ouverte
decide-for-all = Pour les { $count } :
decide-due = À rendre le { $date }
decide-days-late =
    { $count ->
        [one] { $count } jour de retard
       *[other] { $count } jours de retard
    }
decide-attempt = Tentative { $number } :
decide-counted-attempt = Tentative { $number }, qui compte pour l'instant :
decide-dated = datée du { $date }
decide-undated = sans date
decide-first-seen = vue pour la première fois le { $date }
decide-difference = De la tentative { $from } à la tentative { $to }
decide-files-of = Les fichiers de la tentative { $number }
decide-same-texts = Les fichiers texte sont identiques.
decide-automatic-marks = Ces notes sont la partie automatique, car la notation manuelle est incomplète.
decide-other-time = Le travail est arrivé à un autre moment…
decide-give-upload = L'attribuer à un étudiant…
decide-other-decision = Autre décision…

## Students and decisions

decide-waiting = Autres notes non définitives
decide-count-students =
    { $count ->
        [one] { $count } étudiant
       *[other] { $count } étudiants
    }
decide-saved = Vos décisions
decide-students = Notes
decide-decide = Décider…
decide-change = Modifier…
decide-take-back = Retirer…
decide-take-back-title = Retirer pour { $name } : { $text }
decide-status-absent = absent, pas encore de note
decide-status-zero = 0 (absent)
decide-status-held = en suspens, sans note
decide-status-awaiting = attend la notation manuelle
decide-status-automatic = attend la notation manuelle (partie automatique : { $mark })
decide-status-unlisted = hors de la classe
decide-is-excused = Dispense
decide-has-days =
    { $count ->
        [one] Prolongation de { $count } jour
       *[other] Prolongation de { $count } jours
    }
decide-has-until = Prolongation jusqu'au { $date }
decide-has-upload = Le dépôt `{ $name }` est le sien
decide-has-attempt = La tentative { $number } compte
decide-has-time = Rendu le { $date }
decide-has-mark = Note fixée à { $mark }
decide-has-points =
    { $count ->
        [one] { $sign }{ $count } point
       *[other] { $sign }{ $count } points
    }
decide-has-accepted = La note est maintenue malgré la remarque « { $kind } »

## The dialog of a decision

decide-field-kind = Décision
decide-kind-extension = Accorder une prolongation
decide-kind-excuse = Dispenser du devoir
decide-kind-mark = Fixer la note
decide-kind-points = Ajouter ou retirer des points
decide-kind-time = Donner la vraie date de remise
decide-field-student = L'étudiant dont c'est le travail
decide-field-mark = Note, sur { $scale }
decide-field-days = Jours en plus
decide-field-due = Ou la nouvelle échéance ({ $zone })
decide-field-attempt = Tentative
decide-field-time = Rendue le ({ $zone })
decide-field-team = Pour toute l'équipe { $name }
decide-save = Enregistrer
decide-about-saving = Les notes et les rapports changeront quand vous appliquerez vos décisions.
decide-working = Calcul des notes…
decide-not-saved = La décision n'a pas été enregistrée.
decide-not-saved-yet = La décision n'est pas encore enregistrée.
decide-keep-tab = Gardez cet onglet ouvert : il réessaie. Si le serveur s'est arrêté, relancez-le avec `--port { $port }`, et ouvrez sa nouvelle adresse dans cet onglet.

## Applying

decide-current = Les notes et les rapports sont à jour.
decide-pending = Les rapports sont antérieurs aux dernières décisions, notes manuelles ou modifications du barème.
decide-moves =
    { $count ->
        [one] { $count } note changerait.
       *[other] { $count } notes changeraient.
    }
decide-no-moves = Aucune note ne changerait.
decide-review = Vérifier et appliquer…
decide-write-again = Les réécrire…
decide-apply-title = Appliquer ces notes
decide-check-first = À vérifier d'abord
decide-changes =
    { $count ->
        [one] { $count } changement depuis l'écriture des rapports
       *[other] { $count } changements depuis l'écriture des rapports
    }
decide-about-applying = Cela écrit les notes et les rapports. Rien n'est envoyé à la plateforme par cette page.
decide-apply = Appliquer
decide-apply-anyway = Appliquer quand même
decide-list-changed = Rien n'a été appliqué, car la liste a changé. Voici la nouvelle.
decide-applied = Les notes et les rapports sont écrits.
