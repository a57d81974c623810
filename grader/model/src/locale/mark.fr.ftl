### French messages of the marking page and its server.
###
### The page fills in the variables itself. So a message can select only by `$count`, and only
### between `one` and `other`.

## The frame of the page

marking-title = Notation
marking-title-of = Notation de { $assignment }
marking-all-classes = ← Tous les devoirs
marking-class = Classe
marking-marker = Correcteur :
marking-files = Fichiers
marking-students-files = Les fichiers de l'étudiant
marking-panel = Critères et résultats
marking-close = Fermer
marking-cancel = Annuler
marking-preview = Aperçu
marking-edit = Modifier
marking-labelled = { $label } : { $text }
marking-label = { $label } :
marking-nothing-changed = Rien n'a été modifié : { $reason }.
marking-valid-points = Saisissez un nombre de { $minimum } à { $maximum }, avec au plus deux décimales

## The list of students

marking-criteria-to-mark = Critères à noter
marking-all-criteria = Tous les critères
marking-only-criterion = Seulement { $title }
marking-find-student = Chercher un nom
marking-hide-names = Masquer les noms
marking-unfold-starter = Déplier le code de départ
marking-student-alias = Étudiant { $code }
marking-team-alias = Équipe { $code }
marking-status-unmarked = Non noté
marking-status-started = Noté en partie
marking-status-marked = Noté
marking-status-disputed = Les points diffèrent
marking-status-outdated = Modifié depuis la notation
marking-status-absent = Rien à noter
marking-status-excused = Dispensé
marking-progress =
    { $count ->
        [one] { $count } noté sur { $total }
       *[other] { $count } notés sur { $total }
    }
marking-progress-disputed = { $progress }, { $count } en désaccord
marking-comments-only = Commentaires seulement
marking-open-for = Ouvert chez { $names }
marking-also-open-for = Aussi ouvert chez { $names }

## Moving between students

marking-previous = Étudiant précédent
marking-next = Étudiant suivant
marking-next-unmarked = Prochain à noter
marking-attempt = tentative { $number }
marking-new-upload = Cet étudiant a un nouveau dépôt.
marking-earlier-upload = Vous notez encore le dépôt précédent.
marking-open-upload = Ouvrir le nouveau dépôt
marking-cannot-open = Impossible d'ouvrir cet étudiant
marking-cannot-open-reason = La raison : { $reason }.
marking-nobody-left = Aucun autre étudiant à noter
marking-skipped =
    { $count ->
        [one] { $count } étudiant non noté est ouvert chez un autre correcteur.
       *[other] { $count } étudiants non notés sont ouverts chez d'autres correcteurs.
    }
marking-go-back = Appuyez sur ← pour revenir, ou choisissez un étudiant dans la liste.

## The student's files and results

marking-no-readable-upload = Cet étudiant n'a aucun dépôt lisible.
marking-no-files = Aucun fichier n'a été rendu.
marking-unreadable-upload = L'étudiant a fait un dépôt, mais celui-ci est illisible.
marking-outdated-decision = le travail ou les décisions ont changé depuis le chargement de la page ; examinez-les de nouveau
marking-other-files = Autres fichiers
marking-left-out = Non affichés
marking-left-out-tab =
    { $count ->
        [one] { $count } non affiché
       *[other] { $count } non affichés
    }
marking-line-count =
    { $count ->
        [one] { $count } ligne
       *[other] { $count } lignes
    }
marking-own-lines =
    { $count ->
        [one] { $count } sur { $total } écrite par l'étudiant
       *[other] { $count } sur { $total } écrites par l'étudiant
    }
marking-same-as-starter = identique au code de départ
marking-empty-file = vide
marking-not-graded-file = { $size }, non noté
marking-fold = { $count } lignes du code de départ
marking-note-error = Erreur
marking-note-warning = Avertissement
marking-note-lint = Lint
marking-note-panic = Panique
marking-results = Résultats automatiques
marking-no-results = { $title } n'a pas de résultats automatiques.
marking-statement = Énoncé
marking-exercise = Exercice
marking-loading = Chargement…
marking-no-statement = Pas d'énoncé : { $reason }.

## Comments

marking-comment = Commenter
marking-line = ligne { $line }
marking-lines = lignes { $first }–{ $last }
marking-comment-on = Commentaire ({ $subject })
marking-whole-work = tout le travail
marking-add-to-deduction = Compléter « { $text } »
marking-in-markdown = { $label }, en Markdown
marking-keep-as-deduction = En faire une déduction
marking-saved-as-typed = Enregistré au fil de la saisie
marking-done = Terminé
marking-remove = Retirer
marking-not-saved-yet = pas encore enregistré
marking-carried-by = reporté par { $marker }
marking-lost-deduction = La déduction { $id } n'existe plus.

## Criteria

marking-no-criteria = Les barèmes n'ont aucun critère avec `manual = true`. Vous pouvez tout de même commenter.
marking-points = points
marking-before-deductions = avant déductions
marking-full-marks = Maximum
marking-various = variable
marking-worth-excused = Dispensé : aucun point à donner.
marking-worth-missing = Non rendu : aucun point à donner.
marking-worth =
    { $count ->
        [one] Dans le rapport, ramené à { $count } point.
       *[other] Dans le rapport, ramené à { $count } points.
    }
marking-worth-earned =
    { $count ->
        [one] Dans le rapport, ramené à { $earned } sur { $count } point.
       *[other] Dans le rapport, ramené à { $earned } sur { $count } points.
    }
marking-reported-cost = { $cost } dans le rapport
marking-marker-note = Une consigne pour les correcteurs. Les étudiants ne la voient pas.
marking-keeps-own-points = { $title } garde les points que vous avez donnés.
marking-keeps-others-points = { $title } garde les points de { $marker }.
marking-missing-exercise = { $exercise } n'a pas été rendu : aucun point à donner.
marking-invalid-points = « { $text } » pour { $title }. { $advice }
marking-you = Vous
marking-by-you = vous
marking-overruled = points écartés par { $names }
marking-disputed = Les points diffèrent ; l'étudiant attend donc sa note.
marking-keep-mine = Garder les miens
marking-withdraw-mine = Retirer les miens

## Deductions

marking-new-deduction = Nouvelle déduction
marking-change-deduction = Modifier une déduction
marking-delete-deduction = Supprimer une déduction
marking-criterion = Critère
marking-deduction-points = Points
marking-deduction-text = Texte pour l'étudiant
marking-bonus = Bonus : ajouter les points, jusqu'au maximum
marking-delete = Supprimer…
marking-create-and-apply = Créer et appliquer
marking-about-new-deduction = Tous les correcteurs pourront l'appliquer d'une touche. Elle compte une seule fois par étudiant, quel que soit le nombre de lignes concernées.
marking-about-change = Elle change pour tous ceux qui l'ont. Vous verrez d'abord l'effet.
marking-about-prepared = Le barème reste inchangé pour les autres classes.
marking-new-student = Un nouvel étudiant
marking-unused-deduction = Personne n'a cette déduction.
marking-changes-for =
    { $count ->
        [one] Elle sera modifiée pour { $count } étudiant :
       *[other] Elle sera modifiée pour { $count } étudiants :
    }
marking-deletes-for =
    { $count ->
        [one] Elle sera supprimée pour { $count } étudiant :
       *[other] Elle sera supprimée pour { $count } étudiants :
    }
marking-change-for =
    { $count ->
        [one] Modifier pour { $count } étudiant
       *[other] Modifier pour { $count } étudiants
    }
marking-delete-for =
    { $count ->
        [one] Supprimer pour { $count } étudiant
       *[other] Supprimer pour { $count } étudiants
    }
marking-change-unused = Modifier
marking-delete-unused = Supprimer
marking-applied-by = Appliquée par { $names }
marking-disputed-deduction = Elle a été modifiée à deux endroits en même temps. Modifiez-la pour fixer ses points.
marking-no-such-deduction = Il n'y a pas de déduction { $number }.
marking-other-exercise = Cette déduction concerne { $exercise }, et les lignes sélectionnées sont dans { $other }.

## Resubmissions

marking-resubmitted = Déposé de nouveau depuis la notation
marking-earlier = Auparavant : { $marks }
marking-comment-count =
    { $count ->
        [one] { $count } commentaire
       *[other] { $count } commentaires
    }
marking-earlier-comments = Commentaires précédents
marking-afresh = Noter de nouveau
marking-carry-over = Reporter

## Actions that can be undone

marking-undo = Annuler
marking-undone = Action annulée : { $action }.
marking-nothing-to-undo = Il n'y a rien à annuler pour cet étudiant.
marking-gave-full-marks = Maximum donné pour { $title }
marking-changed-points = Points modifiés pour { $title }
marking-withdrew-points = Vos points ont été retirés pour { $title }
marking-applied-deduction = Déduction appliquée
marking-removed-deduction = Déduction retirée
marking-deleted-deduction = Déduction supprimée
marking-removed-comment = Commentaire retiré
marking-set-aside = Notation précédente mise de côté

## The mark so far

marking-mark = Note
marking-mark-so-far = Note à ce stade
marking-range = { $lowest } à { $highest }
marking-about-range = De zéro au maximum des points pour les critères qui restent à noter
marking-unknown = inconnue
marking-unknown-reason = La note est inconnue : { $reason }.
marking-unscored-absent = aucun dépôt
marking-unscored-excused = dispensé
marking-unscored-pending = pas encore noté
marking-unscored-failed = notation impossible
marking-unscored-conflict = tentative à choisir
marking-other-upload = nouveau dépôt
marking-other-checks = vérifications modifiées
marking-late-exercise =
    { $count ->
        [one] { $exercise } a { $count } jour de retard.
       *[other] { $exercise } a { $count } jours de retard.
    }
marking-late-mark =
    { $count ->
        [one] Le travail a { $count } jour de retard : la note globale passe de { $before } à { $after }.
       *[other] Le travail a { $count } jours de retard : la note globale passe de { $before } à { $after }.
    }
marking-adjusted-exercise = { $exercise } est ajusté de { $before } à { $after }
marking-adjusted-mark = La note est ajustée de { $before } à { $after }
marking-held = Une question laisse cette note en suspens. L'étudiant n'en a pas tant que l'enseignant n'y a pas répondu dans « Décisions ».
marking-lapsed-mark = note
marking-lapsed = L'ajustement ({ $change }) portait sur un travail antérieur.
marking-lapsed-instructor = L'étudiant n'a pas de note tant que vous n'avez pas gardé ou abandonné l'ajustement dans « Décisions ».
marking-lapsed-assistant = L'étudiant n'a pas de note tant que l'enseignant n'a pas décidé.

## Adjustments

marking-give-points-back = Rendre des points…
marking-adjust = Ajuster la note : { $name }
marking-adjusted-subject = Note à ajuster
marking-overall-mark = Note globale
marking-points-to-add = Points à ajouter, sur { $scale }
marking-reason = Motif, que l'étudiant lira
marking-counts-last = Les points comptent en dernier, après le retard et l'arrondi.
marking-counts-after-lateness = Les points comptent après les plafonds, les pénalités et le retard.
marking-counts-before-lateness = Les points comptent après les plafonds et les pénalités. Les points de retard sont ensuite déduits de la note globale.
marking-about-adjustment = Un nombre négatif baisse la note. Vous verrez d'abord l'effet.
marking-adjustment-file = Vous pourrez le modifier ou le retirer dans « Décisions », où vous l'appliquerez aussi.
marking-give-back = Rendre les points
marking-take-off = Retirer les points

## Keys

marking-keys = Touches
marking-escape = Échap
marking-enter = Entrée
marking-click = clic
marking-keys-students = Étudiants
marking-key-next-unmarked = Prochain étudiant à noter
marking-key-names = Masquer ou afficher les noms
marking-key-list = Cette liste
marking-keys-code = Code
marking-key-down = Ligne suivante ; avec Maj, étendre la sélection
marking-key-up = Ligne précédente
marking-key-remark = Signalement ou commentaire suivant
marking-key-file = Fichier suivant
marking-key-statement = Afficher l'énoncé
marking-key-starter = Déplier ou replier le code de départ
marking-keys-comments = Commentaires
marking-key-comment = Commenter la sélection, ou tout le travail
marking-key-close = Fermer le commentaire, ou annuler la sélection
marking-key-undo = Annuler des points, une déduction ou un retrait
marking-key-carry-over = Reporter la notation sur un nouveau dépôt
marking-keys-criteria = Critères
marking-key-deduction = Appliquer une déduction, ou la retirer
marking-key-full-marks = Maximum si le critère n'est pas noté, puis critère suivant
marking-key-points = Saisir les points
marking-key-criterion = Critère suivant

## Keys that did nothing

marking-waiting-keys = Ces touches attendent l'ouverture de l'étudiant :
marking-unused-keys = { $reason } ; ces touches sont donc restées sans effet.
marking-keys-stopped = Les touches suivantes restent sans effet jusqu'à ce que vous repreniez.
marking-continue = Reprendre
marking-stop-nobody = Aucun étudiant n'est ouvert
marking-stop-no-criterion = Aucun critère n'est noté à la main
marking-stop-no-work = L'étudiant n'a aucun travail à commenter
marking-stop-new-upload = L'étudiant a un nouveau dépôt
marking-stop-other-owner = L'onglet a changé de classe ou de correcteur
marking-stop-other-page = La saisie a eu lieu avant l'ouverture de cette page
marking-stop-rejected = Le texte du champ n'a pas été accepté
marking-stop-unplayable = Cette touche ne peut pas modifier le texte avant l'affichage de l'étudiant

## Saving

marking-saved = Tout est enregistré
marking-saving = Enregistrement…
marking-not-saved = Non enregistré
marking-not-saved-for = Non enregistré pour { $name }
marking-unsaved-changes =
    { $count ->
        [one] { $count } modification non enregistrée
       *[other] { $count } modifications non enregistrées
    }
marking-cannot-update = Impossible de mettre la page à jour
marking-keep-tab = Gardez cet onglet ouvert : il conserve vos modifications, et continue d'essayer.
marking-tell-instructor = Si cela persiste, prévenez l'enseignant.
marking-restart = Si le serveur s'est arrêté, relancez-le et collez sa nouvelle adresse dans cet onglet.
marking-restart-on-port = Si le serveur s'est arrêté, relancez-le avec `--port { $port }` et collez sa nouvelle adresse dans cet onglet.
marking-dismiss = Fermer
marking-unused-address = La nouvelle adresse n'est pas utilisée.
marking-revoked-address = Elle est périmée ou révoquée.
marking-foreign-address = Elle concerne une autre classe ou un autre correcteur, et cet onglet a du travail non enregistré. Ouvrez l'adresse dans un nouvel onglet.

## The first page of a folder of classes

marking-column-assignment = Devoir
marking-column-uploads = Dépôts
marking-column-unmarked = À noter
marking-column-decisions = Décision attendue
marking-uploads = { $count } sur { $total }
marking-nobody = Personne
marking-open-to-save = Ouvrez pour enregistrer vos modifications
marking-cannot-load = Impossible de charger la liste
marking-decision-absent = Absent, sans 0 pour le moment
marking-decision-lms = La note sur la plateforme diffère ou a été effacée
marking-decision-disputed = Les correcteurs sont en désaccord
marking-decision-failed = Notation impossible
marking-decision-held = La note est en suspens
marking-decision-conflict = Retenu par un conflit
marking-decision-unmatched = Auteur inconnu
marking-decision-draft = Brouillon non remis
marking-decision-provisional = La note est provisoire
marking-decision-waiting = Un dépôt tardif, une notation ou un ajustement est en attente

## Requests that fail

marking-error-no-answer = le serveur ne répond pas
marking-error-host = ce serveur ne répond qu'en tant que 127.0.0.1, localhost, ou à son `--url` ; un proxy doit transmettre l'en-tête `Host`
marking-error-origin = ce serveur ne répond qu'à sa propre page ; un proxy doit transmettre l'en-tête `Host`
marking-error-token = le lien de cet onglet est incomplet, périmé ou révoqué ; demandez un nouveau lien à l'enseignant, ou prenez l'adresse affichée par votre propre serveur, et collez-le dans cet onglet
marking-error-instructors-name = l'enseignant note sous le nom de ce lien ; demandez un lien à un autre nom
marking-error-too-many = il y a trop de requêtes ; patientez un instant
marking-error-links = le serveur ne peut pas lire son fichier `links.json` ; prévenez l'enseignant
marking-error-no-page = cette page n'existe pas
marking-error-too-long = le texte est trop long
marking-error-incomplete = la requête est incomplète
marking-error-bug = moulinette a un bogue ; les détails sont dans le terminal du serveur
marking-error-no-class = le serveur n'a pas cette classe ; ouvrez de nouveau votre lien
marking-error-malformed = la requête est invalide : { $reason }
marking-error-other-class = cet onglet a été ouvert pour une autre classe ou un autre correcteur ; ouvrez votre lien dans un nouvel onglet
marking-error-other-owner = cet onglet a été ouvert pour une autre classe ou un autre correcteur ; pour enregistrer ses modifications, relancez le serveur comme avant et collez son adresse ici ; pour noter cette classe, ouvrez votre lien dans un nouvel onglet
marking-error-not-instructor = seul l'enseignant peut faire cela
marking-error-out-of-order = la requête est arrivée deux fois, ou après une requête plus récente
marking-error-file = le serveur ne peut pas utiliser un fichier de la classe ; prévenez l'enseignant

## Edits that are refused

marking-unknown-student = la classe n'a pas d'étudiant `{ $id }`
marking-unknown-student-key = la classe n'a pas cet étudiant
marking-unknown-exercise = la classe n'a pas cet exercice
marking-unknown-criterion = `{ $name }` n'est pas noté à la main
marking-unknown-deduction = cette déduction n'existe pas
marking-unknown-lines = le dépôt n'a pas ces lignes
marking-foreign-upload = ce dépôt n'est plus celui de l'étudiant ; ouvrez de nouveau cet étudiant
marking-criterion-of-other-exercise = le critère appartient à un autre exercice
marking-moved-deduction = une déduction ne peut pas changer de critère
marking-outdated-preview = un autre étudiant a reçu la déduction depuis l'aperçu ; modifiez-la de nouveau
marking-edit-of-foreign-comment = un autre correcteur a écrit ce commentaire
marking-removal-of-foreign-comment = seul son auteur peut retirer un commentaire
marking-no-own-points = donnez d'abord vos propres points
marking-no-earlier-marks = aucun travail antérieur n'a été noté
marking-nothing-to-take-back = il n'y a rien à annuler
marking-invalid-id = un identifiant compte de 1 à { $max_bytes } lettres, chiffres, `-` et `_`
marking-empty-text = le texte est vide
marking-long-text = le texte dépasse { $max_bytes } octets ; scindez-le
marking-too-many-points = donnez de 0 à { $maximum } points
marking-invalid-adjustment-points = donnez de −{ $maximum } à { $maximum } points, mais pas 0
marking-invalid-reason = donnez un motif sur une ligne, d'au plus { $max_bytes } octets
marking-no-upload = l'étudiant n'a aucun dépôt ; écrivez l'ajustement dans `adjustments.toml`
marking-ineffective-adjustment = un ajustement antérieur du même nombre de points portait sur un autre travail ; donnez un autre nombre
marking-repeated-adjustment = l'étudiant a déjà cet ajustement
marking-no-mark-to-adjust = l'étudiant n'a pas de note pour le moment
marking-lost-to-lateness = la note resterait à { $mark }, car les points de retard sont déduits de la note globale, après les exercices ; accordez une prolongation, ou ajustez la note globale
marking-lost-to-rounding = la note resterait à { $mark }, car elle est arrondie à un multiple de { $step } ; saisissez plus de points, ou ajustez la note globale
marking-exercise-at-limit = { $exercise } a déjà { $mark }, et ne peut pas aller au-delà ; choisissez un autre exercice, ou la note globale
marking-mark-at-limit = la note est déjà de { $mark }, et ne peut pas aller au-delà ; écrivez plutôt un commentaire
marking-mark-is-set = la note resterait à { $mark }, car une autre décision la fixe ; modifiez cet ajustement dans `adjustments.toml`, ou la note dans Moodle

## The reasons why a class does not keep a file, which it stores as plain text

left-out-phrases =
    .listed = seuls { $count } fichiers sont listés
    .unreadable = il est illisible
    .generated = il est caché, ou créé par un outil
    .binary = ce n'est pas du texte en UTF-8
    .kept = seuls { $size } Mio de texte sont conservés
    .graded = seuls les fichiers notés ont été conservés ; notez de nouveau son téléchargement
