### The remarks on a class, for its instructor, in French. These messages continue `fr.ftl`.

## Lists

remark-and = { $first } et { $second }
remark-or = { $first } ou { $second }
remark-comma = { $first }, { $second }

## Statuses

remark-empty = le dépôt ne contient aucun des exercices ; vérifiez qu'il concerne ce devoir
remark-unsteady = { $check } a tantôt échoué, tantôt réussi, sans incident de la machine ; la note est donc un intervalle ; cherchez du code qui dépend du temps ou du hasard avant de relancer la notation
remark-check-of = `{ $check }` de { $id }
remark-inconclusive = une vérification est indécise ; la note est donc un intervalle ; la prochaine notation réessaiera
remark-completion = il manque à { $id } les déclarations de son complément ; la note est donc un intervalle ; demandez un nouveau dépôt, ou donnez à `rescore` l'option `--require-completions` pour rendre la borne basse définitive
remark-excused = dispense : { $text }
remark-pending = pas encore noté
remark-added-exercise = le dépôt a été enregistré avant l'ajout de { $id } à la classe ; notez un téléchargement qui contient cet exercice
remark-attempt-option = `attempt = { $number }` pour `{ $name }` (note { $mark })
remark-add-choice = ajoutez un `[[choice]]` à adjustments.toml avec { $options }
remark-unknown-latest = on ne sait pas quel dépôt est le dernier ; { $choice }
remark-unknown-version = le dernier dépôt contient plusieurs versions du travail ; attendez le prochain dépôt, ou { $choice }. Ces numéros comptent les versions de tous les dépôts, et non les tentatives de Moodle
remark-other-attempt = une autre tentative est peut-être la meilleure : { $cause }
remark-absent = aucun dépôt
remark-not-accepted = aucun dépôt accepté
remark-panicked = moulinette a échoué sur ce dépôt ; merci de signaler ce bogue
remark-place-of-attempt = { $place } de la tentative { $number }
remark-late-zero = le retard a ramené la note à 0 ; accordez un délai si ce retard est justifié
remark-capped = n'échoue qu'à cause du plafond dans { $place } ; lisez les vérifications critiques en échec, et ajoutez un ajustement si le travail doit être validé

## Doubts

remark-answers = la note est { $answers }. Lancez ensuite `{ $command }`
remark-answer-stands = { $mark } si vous ne changez rien
remark-answer-unmarked = celle d'une absence si vous ne changez rien
remark-answer-time = { $mark } si le travail date du { $date }, avec dans adjustments.toml un `[[choice]]` qui contient `{ $target }`, `attempt = { $number }` et `submitted_at = { $time }`, ou l'heure exacte
remark-answer-attempt = { $mark } pour la tentative { $number }, avec dans adjustments.toml un `[[choice]]` qui contient `{ $target }` et `attempt = { $number }`
remark-answer-no-work = 0 si le brouillon ne compte pas, avec dans adjustments.toml un `[[adjustment]]` qui contient `{ $target }`, `mark = 0` et une `reason`
remark-answer-refused = 0 si le travail ne compte pas, avec dans adjustments.toml un `[[adjustment]]` qui contient `{ $target }`, `mark = 0` et une `reason`
remark-answer-unread = inconnue s'il existe un autre travail, qu'il faut d'abord noter
remark-answer-mistake = inconnue s'il s'agit d'une erreur, qu'il faut d'abord réparer
remark-answer-adjusted = { $mark } si vous gardez l'ajustement
remark-answer-absent = 0 si rien n'a été rendu, avec `{ $command }`
remark-unknown-mark = inconnue
remark-accept-all = Pour ne rien changer pour tous, lancez `{ $command }`
remark-zero-for-all = Pour leur donner 0 à tous, lancez `{ $command }`
remark-missed-collection = aucune collecte n'a eu lieu assez tôt pour confirmer la date de ces commits, et les étudiants peuvent choisir la date d'un commit ; cherchez l'heure de chaque push sur le serveur
remark-absence-unknown = aucun dépôt, et pas encore de 0. Un absent reçoit 0 après un téléchargement ou une collecte qui suit la période de retard, si rien n'indique un travail manquant
remark-edit-waits = une modification attend, et ces notes n'en tiennent pas compte ; `{ $command }` l'applique
remark-run-stopped = la dernière exécution s'est arrêtée, donc ces notes sont peut-être périmées ; relancez-la pour savoir pourquoi, ou lancez `{ $command }`
remark-typed-mark = une note saisie dans le carnet de notes attend ; `{ $command }` montre l'ajustement qui la conserve
note-first-time = votre code noté n'a pas changé depuis un dépôt précédent, donc l'heure de ce dépôt compte
remark-nothing-to-accept = `--accept` n'a eu aucun effet, faute de remarque de type `{ $kind }` qui puisse être acceptée ; un étudiant dont le travail ne peut pas être noté a besoin d'une `mark` dans adjustments.toml
remark-unread = { $problem }. Le travail s'y trouve peut-être : notez un nouveau dépôt, ou un dépôt réparé
remark-read-earlier = une version antérieure de moulinette n'a pas pu lire le travail sur { $id } ; donnez à nouveau le dernier téléchargement à `cohort`, sauf si la classe est synchronisée : `sync` récupère alors le dépôt
remark-passed-over = une version antérieure de moulinette a ignoré `{ $name }` ; redonnez à `cohort` le dernier téléchargement qui contient ce fichier
remark-past-limit = { $id } : `{ $path }` n'a pas été lu : { $reason }
remark-submodule = `{ $path }` est un dépôt git à part, dont le clone n'a pas les fichiers ; lancez `git submodule update --init`, ou demandez les fichiers à l'étudiant
remark-branch = { $id } a du travail plus récent sur la branche { $branch } ; fusionnez cette branche ou passez sur elle, et notez à nouveau le clone
remark-unread-branches = les branches du dépôt git n'ont pas été comparées ({ $reason }) ; vérifiez que le clone est sur la bonne branche
remark-dropped-work = { $problem } ; demandez un dépôt complet, ou choisissez la tentative qui compte avec un `[[choice]]` dans adjustments.toml
note-dropped-exercise = le dépôt ne contient aucun travail sur { $id }, alors qu'un dépôt précédent en contenait
note-dropped-files = il manque au dépôt { $files } de { $id }, que contenait un dépôt précédent ; c'est donc le code de départ qui a été noté
note-upload-everything = { $problem } ; déposez à nouveau tous vos fichiers, sans quoi votre note risque d'attendre la décision de votre enseignant
remark-starter = { $id } est encore le code de départ
remark-later-without-time = le dépôt n'a pas d'heure alors que d'autres en ont une, et il a été vu pour la première fois après l'échéance
remark-no-hour = la liste donne le { $date } sans heure, or la pénalité de retard dépend de l'heure ; ajoutez l'heure
remark-before-release = la date de remise précède la publication du devoir, le { $date } ; vérifiez que la liste est bien celle de ce devoir
remark-shared-number = { $ids } ont le même numéro sur la plateforme, { $number } ; s'il s'agit d'une seule personne, donnez une liste où elle a une seule ligne, et nommez tous ses dépôts dans la colonne `upload`
remark-unusual-team = les { $count } étudiants dont l'équipe est `{ $team }` partagent leur travail et leur note ; s'ils ne forment pas une équipe, modifiez la liste
remark-possible-partner = aucun dépôt, mais `{ $team }` dans la colonne des équipes désigne peut-être une équipe avec { $id } ; dans ce cas, donnez-leur le même nom d'équipe
remark-team-in-groups = l'équipe { $team } a des membres dans les groupes { $groups } ; si chaque groupe a une équipe de ce nom, donnez des noms différents aux équipes dans la liste

## Compilation and crates

remark-crate = { $id } a besoin d'une crate que le cours ne propose pas
remark-folder = { $id } a besoin d'un dossier qui manque au dépôt
remark-source = { $id } a une dépendance qui ne vient pas de crates.io
remark-excluded-crate = { $id } a une crate partagée qui a besoin de l'une de ses `excluded_crates`
remark-edition = { $id } a une autre édition que le cours, et aucun test ne compile
remark-build-script = { $id } a peut-être besoin de son propre script de compilation, qui n'est pas exécuté
remark-other-platform = { $id } échoue sous Linux, et contient du code propre à un autre système ou processeur
remark-later-rust = { $id } utilise une fonctionnalité instable dans la version de Rust de la moulinette
remark-allow-crate = donnez à `cohort` l'option `--allow-crate { $name }` ou { $option }
remark-refuse-crate = attendez un autre dépôt, ou donnez à `cohort` l'option { $option }
remark-refused = { $id } n'a pas été compilé : { $text }
remark-uncompiled = { $id } ne compile pas : { $text }
remark-partly-graded = { $id } a été noté sans le code qui ne compile pas : { $text }
remark-partly-compiled = { $id } ne compile qu'en partie : { $text }
remark-no-test = { $id } ne compile avec aucun test : { $text }
remark-later-release = { $problem } ; si cargo compile le travail, donnez à `cohort` l'option `--allow-crate { $name }`
remark-signature = { $id } : lisez le code avant d'accepter la note ; le rapport indique : { $text }

## The class

remark-withheld = le rapport omet les vérifications cachées ; lancez `{ $command }` après { $time }
remark-unlisted = absent de la dernière liste, et conservé ; `--remove ID` retire un étudiant de la classe
remark-not-uploads = ces entrées ne sont pas des dépôts : { $text } ; pour noter un fichier isolé, déplacez-le vers ÉTUDIANT/EXERCICE/src/lib.rs
remark-new-exercises = le cours contient désormais aussi { $ids }, que cette classe omet ; à la prochaine notation, nommez les exercices qui comptent avec `--exercise`
remark-no-due-date = les prolongations sont sans effet, car course.toml ne fixe aucune échéance
remark-former-member = { $id } est absent de la dernière liste, mais compte encore dans l'équipe { $text }
remark-kept = `{ $file }` contenait vos modifications, qui sont maintenant dans `{ $copy }`
remark-stale-export = `{ $file }` n'était plus à jour, et se trouve maintenant dans `{ $copy }` ; indiquez `{ $option }` pour le réécrire
remark-restored-adjustments = adjustments.toml a été restauré ; votre fichier est maintenant `{ $copy }`
remark-unrestored-rubric = la prochaine exécution lira `{ $file }`, qui n'a pas été restauré ; le texte restauré est dans `{ $copy }`
remark-unrestored-marks = la prochaine exécution appliquera de nouveau les fichiers de marks/

## Times

remark-commit-dates = les dates de remise de Classroom 50 sont celles des commits, que les étudiants peuvent choisir ; la colonne « rendu le » de la liste les remplace
remark-early-files = le travail a été enregistré après l'échéance, mais ses fichiers sont plus anciens ; s'il était à l'heure, accordez une prolongation dans Moodle
remark-penalty-by-other-date = la pénalité de retard de Moodle dépendrait de la date d'ouverture ou d'enregistrement de la dernière tentative, et non du travail qui compte
remark-penalty-on-time = le travail est à l'heure pour le cours, mais Moodle déduirait sa pénalité de retard
remark-wrong-penalty = { $problem } ; accordez une prolongation jusqu'au { $date }, ou saisissez la note dans le carnet de notes de Moodle
remark-later-files = l'archive de Moodle date les fichiers du { $date }, ce qui coûterait plus de points ; téléchargez de nouveau la feuille d'évaluation, et donnez-la à `--roster`
remark-late-in-lms = en retard selon la plateforme, mais rien n'est déduit sans `submitted_at` ; donnez cette colonne dans une liste, ou la feuille d'évaluation de Moodle à `--roster`
remark-no-time = pas de date de remise ; le travail compte donc comme remis à temps ; indiquez la date dans la colonne « rendu le » de la liste
remark-same-time = la tentative qui compte a l'heure d'une tentative précédente, ce qui n'est juste que si vous avez réparé le dépôt ; sinon donnez une liste avec son heure
remark-replaced-time = les mêmes fichiers avaient d'abord l'heure { $date }, qui compte sauf si l'heure plus tardive de la liste la corrige
remark-changed-setting = { $setting } du cours a changé depuis la lecture de la liste ou de la feuille d'évaluation ; donnez-la de nouveau
remark-time-zone = le fuseau horaire
remark-due-date = l'échéance
remark-unused-time = la liste donne l'heure { $time }, mais la classe n'a aucun dépôt de ce moment ; notez un téléchargement qui le contient
remark-unlisted-commit = scores.csv ne contient pas le commit du clone, qui est peut-être postérieur à la date retenue ; collectez les scores et téléchargez de nouveau, ou indiquez la date dans la colonne « rendu le » de la liste
remark-check-zone = si le fuseau horaire de votre profil Moodle n'est pas { $zone }, indiquez-le avec `--time-zone` ; sinon, vérifiez l'échéance
remark-zone-of-course = celui du cours
remark-moodle-late = Moodle signale des retards, mais rien n'est déduit : `rubrics/course.toml` ne fixe aucune échéance
remark-check-due-date = vérifiez l'échéance
remark-other-due-date = d'après la feuille d'évaluation, l'échéance était vers le { $moodle }, mais le cours indique le { $course } ; { $remedy }
remark-late-for-course = à l'heure d'après Moodle, mais en retard d'après l'échéance du cours
remark-later-for-course = plus en retard d'après l'échéance du cours que d'après Moodle
remark-later-for-moodle = plus en retard d'après Moodle que d'après l'échéance du cours

## Attempts

remark-later-attempt = la tentative { $chosen } compte selon votre choix, bien que la tentative { $number } soit arrivée plus tard
remark-incomplete-attempt = la meilleure tentative compte, mais l'une d'elles a été enregistrée avant l'ajout de { $id }, et ne rapporte rien pour cet exercice ; notez un téléchargement qui le contient, ou ajoutez un `[[choice]]` à adjustments.toml
remark-left-team = `{ $name }` compte, mais ses autres auteurs ont rendu `{ $other }` sans cet étudiant ; vérifiez l'équipe
remark-earlier-attempt = un téléchargement contient la tentative antérieure { $earlier } à la place de la tentative { $counted } ; donnez à nouveau le téléchargement le plus récent, ou ajoutez un `[[choice]]` à adjustments.toml si l'étudiant est revenu en arrière
remark-unseen-attempt = la tentative { $number } est arrivée depuis votre choix de la tentative { $chosen } ; modifiez ou supprimez le `[[choice]]`, ou acceptez cette remarque pour le garder
remark-team-uploads = l'équipe { $team } a plusieurs dépôts, et le { $rule } compte : tentative { $number } (`{ $name }`)
remark-latest = dernier
remark-best = meilleur
remark-missing-later = les fichiers d'une tentative ultérieure ({ $time }) manquent au téléchargement
remark-missing-earlier = la meilleure tentative compte, mais les fichiers d'une tentative antérieure manquent au téléchargement
remark-activate-attempt = activez-la dans Gradescope et exportez de nouveau
remark-check-out-attempt = placez le clone sur son commit et notez de nouveau le téléchargement
remark-missing-attempt = { $problem } ; pour noter cette tentative, { $remedy }
remark-choose-attempt = choisissez `attempt = { $number }`
remark-give-zero = ajoutez un ajustement avec `mark = 0`
remark-unaccepted = la tentative { $last } est arrivée après le premier rapport final, et ne compte pas ; pour accepter ce dépôt, ajoutez un `[[choice]]` avec `attempt = { $last }` à adjustments.toml, ou accordez une prolongation ; pour le refuser, { $refusal }
remark-several-versions = le dépôt contient plusieurs versions du travail, et rien n'indique la plus récente : { $text }
remark-other-sources = le dépôt contient d'autres sources dans { $text }, qui n'ont pas été notées ; vérifiez qu'il ne s'agit pas du travail
remark-rival-sources = { $id } a un autre travail dans { $text }, qui n'a pas été noté ; si ce travail doit compter, demandez à l'étudiant de ne garder que ce dossier, ou fixez la note dans adjustments.toml
remark-several-attempts = le dépôt contient plusieurs tentatives, de la plus ancienne à la plus récente : { $text }

## Uploads that cannot be read

remark-fetch-failed = impossible de récupérer `{ $name }` ({ $reason }) ; vérifiez l'adresse et vos droits d'accès, puis relancez le ramassage
remark-not-collected = `{ $name }` n'a pas encore été ramassé ; `cohort` s'en charge s'il ne reçoit pas de téléchargement
remark-no-default-branch = `{ $name }` a plusieurs branches, mais pas de branche par défaut ; choisissez-en une sur le serveur
remark-no-repository = la liste ne donne pas de « dépôt git » pour cet étudiant
remark-shared-repository = { $ids } ont le même dépôt git ; corrigez l'adresse, ou mettez-les dans la même équipe
remark-git-time = git a dépassé la limite de { $count } s
remark-git-size = git a écrit plus que la limite de { $mib } Mio, qui comprend les fichiers des commits antérieurs ; demandez à l'étudiant un dépôt sans gros fichiers
remark-git-long-message = le message de git dépasse la limite de { $count } caractères, et se termine par : { $text }
remark-git-link = `{ $path }` est un lien ou un sous-module, qui n'est pas suivi ; demandez à l'étudiant de versionner les fichiers eux-mêmes
remark-unreadable-commit = impossible de lire le commit { $name } : { $reason }
remark-unmerged-branch = { $id } a du travail plus récent sur la branche { $branch }, qui n'est pas la branche par défaut ; si ce travail doit compter, demandez à l'étudiant de l'y pousser, puis relancez le ramassage
remark-better-branch = le travail de `{ $branch }` rapporterait davantage, mais ce n'est pas le travail qui compte
remark-unmarked-branch = le travail sur `{ $branch }` pourrait rapporter plus une fois noté à la main, mais ce n'est pas le travail qui compte
remark-unmarked-attempt = la tentative { $number } n'est pas notée à la main, et pourrait alors être la meilleure
remark-partly-better-branch = le travail de `{ $branch }` pourrait ajouter des points, mais ce n'est pas le travail qui compte ; demandez à l'étudiant de la fusionner, ou fixez la note par un ajustement
remark-common-branch = la plupart des étudiants ont un meilleur travail sur `{ $name }` ; s'il doit compter pour tous, donnez ce nom comme `branch` ou `tag` au devoir dans course.toml
remark-answer-times = { $mark } si les commits sont arrivés à ces heures, avec { $text }, ou les heures exactes
remark-choice-of-time = un `[[choice]]` qui contient `{ $target }`, `attempt = { $number }` et `submitted_at = { $time }`
remark-collected-early = le dernier ramassage précède l'échéance, et le travail peut donc encore changer ; relancez le ramassage après l'échéance
remark-unverified = le commit { $name } compte comme fait le { $time }, mais a été vu pour la première fois le { $date }

remark-no-attempt = `{ $name }` n'est pas une tentative, et la note porte sur un autre travail : { $text }
remark-no-files = le téléchargement ne contient aucun fichier pour ce dépôt ; consultez-le sur la plateforme
remark-damaged-download = cette partie du téléchargement est endommagée ; téléchargez-la de nouveau
remark-closed-archive = impossible d'extraire le dépôt : { $reason }
remark-unreadable-upload = impossible de lire le dépôt : { $reason }
remark-unreadable-file = impossible de lire `{ $path }` : { $reason } ; aucune note n'est donnée ; vérifiez le disque et les droits, puis réessayez

## The roster and the owners of uploads

remark-no-owner = `{ $name }` ne correspond à personne dans la liste ; pour attribuer ce dépôt, nommez-le dans la colonne `upload` de la liste
remark-possible-owner = `{ $name }` est peut-être le travail de { $ids }, mais { $reason } ; pour confirmer, nommez ce dépôt dans la colonne `upload` de la liste
remark-other-uploads = la liste nomme d'autres dépôts
remark-more-ids = { $ids } et { $count } de plus
remark-no-fit = aucun identifiant ni aucun nom ne correspond
remark-inexact = la correspondance n'est pas exacte, ou un numéro, un nom ou une adresse diffère
remark-several-fit = plusieurs étudiants ou équipes correspondent
remark-team-and-student = ce nom est celui d'une équipe et d'un étudiant
remark-no-team = ce nom d'équipe signifie l'absence d'équipe
remark-namesakes = le même nom figure avec des numéros ou des adresses différents
remark-suggested = pour confirmer les attributions proposées, vérifiez `{ $path }` et donnez ce fichier à `--roster`
remark-more-work = `{ $name }` est peut-être aussi un travail de { $id } ; si oui, nommez les deux dépôts dans la colonne `upload` d'une liste
remark-placeholder-team = `{ $team }` n'est pas considéré comme une équipe ; ses dépôts ne sont donc pas partagés ; si c'en est une, renommez-la ou remplissez la colonne `upload` de la liste
remark-unknown-upload = le dépôt `{ $name }` n'existe pas ; corrigez la colonne `upload` de la liste
remark-number-alone = attribué d'après le seul numéro, qui peut être celui d'un groupe de Moodle ; ajoutez la colonne « nom » à la liste pour confirmer
remark-other-repository = Classroom 50 a des scores de `{ $other }`, mais c'est `{ $name }` qui est noté ; pour changer cela, remplissez la colonne `upload` de la liste
remark-overridden-score = le score est remplacé dans Classroom 50, ce qui est sans effet ici ; utilisez adjustments.toml
remark-unknown-columns = colonnes inconnues de la liste, ignorées : { $text } ; les colonnes connues sont { $names }
remark-nameless-column = colonne { $number } (sans en-tête)
remark-unknown-status = le statut `{ $text }` est inconnu ; des dépôts non remis et des prolongations peuvent donc passer inaperçus ; vérifiez-les dans Moodle
remark-no-worksheet-line = aucune ligne de la feuille d'évaluation de Moodle n'est à coup sûr celle de { $ids } ; ses dates et ses prolongations ne s'y appliquent donc pas ; indiquez leur `email` ou leur `lms_id` dans la liste
remark-other-group = l'équipe de la liste n'est pas le groupe de la dernière feuille d'évaluation de Moodle ; donnez de nouveau la liste avec la feuille d'évaluation

## Hand marks

remark-given-mark = aucun dépôt ; la note est donc celle que vous avez donnée
remark-unused-comments = sans dépôt ni note, les commentaires des correcteurs ne figurent dans aucun rapport
remark-disputed = en attente de la notation manuelle : des points sont en désaccord, erronés ou à redonner
remark-awaiting = en attente de la notation manuelle : { $tasks }, puis lancez `{ $command }`
remark-fill-in = notez { $names } avec `{ $command }`
remark-waiting-points = vérifiez les points en attente pour { $names }
remark-unusable-points = les points de { $marker } pour { $criterion } sont en attente : { $problem }
remark-serve-page = { $text } ; `{ $command }` ouvre cette page
remark-points-from = { $points } de { $marker }
remark-disagreement = { $criterion } a reçu { $opinions } ; tranchez avec `{ $command }`
remark-changed-work = { $id } a changé depuis sa notation ; ses { $marks } sont donc en attente ; avec `{ $command }`, reportez la notation ou refaites-la
remark-points-and-comments = points et commentaires
remark-points = points
remark-comments = commentaires
remark-unknown-criterion = { $criterion } n'est pas un critère avec `manual = true` ; les points et les commentaires des correcteurs n'y sont donc pas utilisés
remark-other-maximum = ils sont sur { $marked }, mais le barème donne maintenant { $current } ; redonnez-les
remark-deduction-maximum = la déduction { $name } est sur { $marked }, mais le barème donne maintenant { $current } ; enregistrez-la de nouveau
remark-disputed-deduction = deux correcteurs ont donné des points différents à la déduction { $name } ; enregistrez-la de nouveau
remark-changed-deduction = le barème et un correcteur ont tous deux modifié la déduction { $name } ; enregistrez-la de nouveau
remark-removed-deduction = le barème ne contient plus la déduction `{ $id }` ; remettez-la, puis supprimez-la sur la page de notation si personne ne doit l'avoir
remark-unknown-deduction = une déduction ne figure dans le fichier d'aucun correcteur ; copiez le dossier du correcteur qui l'a créée
remark-line-of = la ligne { $number } de { $path }
remark-other-marker = { $place } est de { $author } ; ne la gardez que dans marks/{ $author }
remark-damaged-line = { $place } est endommagée ; redemandez le fichier à son correcteur, ou supprimez cette ligne
remark-marks-of-nobody = { $path } ne concerne personne dans la classe ; si un identifiant ou un nom d'équipe a changé, renommez ce fichier
remark-cut-entry = { $path } s'arrête au milieu d'une entrée, qui est omise ; si c'est une copie, refaites-la
remark-misplaced-marks = marks/{ $path } n'est pas lu ; le dossier d'un correcteur se place directement dans marks/

## Adjustments

remark-repeated-adjustment = l'ajustement « { $text } » figure deux fois dans adjustments.toml, et compterait double ; supprimez-en un
remark-adjustment-of-other-assignment = l'ajustement « { $text } » semble concerner `{ $name }` ; supprimez-le si adjustments.toml est une copie du fichier de cette classe
remark-excess-points = `points = { $points }` dans adjustments.toml porterait la note au-delà du maximum ; écrivez `mark = { $points }` s'il s'agit de la nouvelle note
remark-early-extension = dans adjustments.toml, la date `due` de la prolongation n'est pas postérieure à l'échéance du cours ; corrigez-la, ou supprimez la prolongation
note-extension = vous avez une prolongation jusqu'au { $date } : { $text }
remark-choice = le `[[choice]]`
remark-adjustment = l'ajustement manuel ({ $change })
remark-keep-adjustment = ajoutez-lui `attempt = { $number }` dans adjustments.toml pour le conserver, ou bien supprimez-le
remark-delete-adjustment = supprimez-le d'adjustments.toml, ou donnez-lui un `attempt`
remark-adjustment-of-other-work = { $adjustment } a été fait pour { $work }, et ne s'applique pas au travail qui compte ; { $remedy }
remark-adjustment-of-other-attempt = { $adjustment } ne vaut que pour la tentative { $named }, mais c'est la tentative { $counted } qui compte ; répétez-le avec `attempt = { $counted }` dans adjustments.toml pour le conserver, ou bien supprimez-le
remark-renumbered = { $decision } ne s'applique pas, car son `attempt` ne désignait pas ce travail quand vous l'avez écrit ; retirez-le d'adjustments.toml, appliquez ce changement, puis récrivez-le si vous visez ce travail
remark-attempt-before-change = la tentative { $number } avant le changement des exercices
remark-attempt = la tentative { $number }
remark-absentee = un étudiant sans dépôt
remark-another-upload = un autre dépôt

## Grades in the LMS

remark-teachers-grade = la note d'un enseignant dans Moodle, { $grade }, { $effect }
remark-grade-is-older = a été donnée avant le dernier dépôt
remark-grade-is-adjusted = ne compte que si vous supprimez l'ajustement ({ $adjustment })
remark-grade-counts = est la note retenue
remark-saved-grade = la plateforme a la note { $grade } sur { $maximum }, que quelqu'un y a enregistrée
remark-earlier-grade = la plateforme affiche une note envoyée plus tôt, qu'un enseignant a peut-être rétablie
remark-locked-grade = le carnet de notes de Moodle a la note verrouillée ou remplacée { $grade } sur { $maximum }
remark-unknown-locked-grade = la note est verrouillée ou remplacée dans le carnet de notes de Moodle, et diffère peut-être de celle d'ici
remark-cleared-grade = la note a été effacée sur la plateforme
remark-excused-in-canvas = dispensé dans Canvas
remark-keep-grade = pour conserver cette note, ajoutez un ajustement avec `mark = { $mark }`
remark-set-mark = fixez la note par un ajustement
remark-keep-or-correct = { $keep } ; sinon, saisissez la bonne note sur la plateforme, ou effacez-y la note et ajoutez `--export-anyway overwrite`
remark-keep-or-overwrite = { $keep } ; sinon, ajoutez `--export-anyway overwrite`
remark-keep-or-unlock = { $keep } ; sinon, annulez cela dans Moodle, puis renvoyez les notes
remark-send-or-excuse = pour envoyer une note malgré tout, ajoutez `--export-anyway overwrite` ; sinon, saisissez une note sur la plateforme, ou dispensez l'étudiant
remark-excuse-or-keep = dispensez aussi l'étudiant ici, ou { $keep }
remark-foreign-grade = la plateforme a la note { $old }, qui n'est pas celle du dernier export ; { $new } n'est donc pas envoyé ; ajoutez `--export-anyway overwrite` pour la remplacer ; { $advice }
remark-later-submission = Moodle montre un dépôt plus récent que le dépôt noté, à { $time } ; notez un nouveau téléchargement avec cette feuille
remark-leftover-grade = l'étudiant n'a plus de note, mais la plateforme garde le { $grade } d'un export antérieur ; effacez-y cette note
remark-outdated-sheet = une exécution précédente a reçu une feuille d'évaluation plus récente ; téléchargez-la de nouveau, ou ajoutez `--export-anyway overwrite`
remark-group-reopened = la tentative d'un autre membre du groupe a été rouverte, et une note pourrait la consommer ; exportez de nouveau quand le groupe aura rendu son travail

## Submissions in Moodle

remark-draft = déposé dans Moodle, mais non remis ; contactez l'étudiant, ou remettez le brouillon à sa place (il prend alors l'heure actuelle)
remark-reopened = rouvert dans Moodle, dont le téléchargement omet les tentatives précédentes ; relancez la notation après la nouvelle remise
remark-time-without-upload = la liste donne une date de remise, mais aucun dépôt ne correspond ; ajoutez le dépôt, ou retirez la date
remark-mixed-lines = la liste donne à { $other } une adresse qui semble être celle de { $id } ; vérifiez qu'aucune colonne n'a été triée seule
remark-lost-upload = remis d'après Moodle, mais aucun dépôt ne correspond ; téléchargez de nouveau les travaux
remark-unsubmitted = un dépôt existe, mais rien n'est remis d'après Moodle ; téléchargez de nouveau la feuille d'évaluation
remark-later-draft = la dernière tentative est un brouillon, et la note porte sur le dernier dépôt remis ; contactez l'étudiant, ou remettez le brouillon à sa place (il prend alors l'heure actuelle)
remark-changed-group = le groupe de l'étudiant a changé depuis le dépôt du travail ; remettez l'étudiant dans son ancien groupe, attendez le prochain dépôt du nouveau, ou fixez la note par un ajustement
remark-needed-group = le groupe de l'étudiant a changé dans Moodle, mais un ajustement ou un choix a besoin d'un ancien groupe ou de ses tentatives ; retirez cette décision, puis appliquez le changement
remark-unused-attempt = la nouvelle tentative est inutilisée, et une note pourrait la consommer ; attendez un dépôt, ou réglez l'octroi des tentatives sur « Manuellement »
remark-no-group = dans aucun groupe ou dans plusieurs, et Moodle partage un même dépôt entre tous ces étudiants ; placez l'étudiant dans un seul groupe, ou fixez la note par un ajustement
remark-unfetched-attempts = Moodle a des tentatives antérieures qui ne sont pas encore récupérées
remark-unfetched-upload = Moodle a un dépôt qui n'est pas encore récupéré
remark-never-submitted = déposé dans Moodle, mais jamais remis ; remettez le brouillon pour l'étudiant (il prend alors l'heure actuelle), ou fixez la note par un ajustement
remark-removed-upload = le dépôt a été supprimé dans Moodle ; attendez le suivant, ou fixez la note par un ajustement
remark-no-own-due-date = une dérogation supprime l'échéance de l'étudiant ; donnez-lui une date
remark-unread-dates = les dates de l'étudiant n'ont pas encore été lues
remark-not-on-worksheet = absent de la dernière feuille d'évaluation de Moodle ; le groupe et les dates d'une feuille précédente s'appliquent donc

## The gradebook of a term

term-title = Relevé de notes
term-summary = Étudiants ayant une moyenne : { $count } sur { $total }, au { $date }.
term-marks = Notes sur { $scale }
term-total = Moyenne
term-class-mean = Moyenne de la classe
term-weight = coefficient { $count }
term-help = La moyenne est pondérée par les coefficients. Un devoir ne compte pas si l'étudiant en est dispensé, ou si son échéance n'est pas passée. Chaque note mène à son rapport.
term-automatic-part = partie automatique
term-mean-help = La moyenne d'un devoir est celle de la page de sa classe, qui ne compte pas le 0 des absents.
term-without-total = Étudiants sans moyenne
term-nothing-counts = aucun devoir ne compte pour l'instant
term-absent = aucun travail, et pas encore de 0 : la classe n'a ni téléchargement ni collecte d'après la période de retard, ou sa page porte une remarque ; cette page donne la commande qui met le 0 tout de suite
term-disputed = la plateforme a une autre note ; la page de la classe indique que faire
term-not-in-class = l'étudiant n'est pas dans cette classe ; ajoutez-le à sa liste, et dispensez-le s'il est arrivé plus tard
term-no-class = l'échéance est passée, mais le devoir n'a pas encore de classe ; notez-le avec `cohort`
term-no-materials = il manque `materials.json` à la classe ; `rescore` avec `--apply` le récrit
term-unreadable = impossible de lire la classe : { $reason }
term-orphan = le cours n'a plus ce devoir ; s'il a été renommé, lancez `{ $command }` avec le nouveau nom, et s'il ne doit pas compter, sortez sa classe du semestre
term-repeated = `{ $name }` est une seconde classe de ce devoir ; sortez l'une des deux du dossier

## Returned reports

remark-after-report = le commit { $name } a été poussé après le rapport du { $date }, qui montre des contre-exemples cachés
note-team-report = ce rapport est celui de l'équipe ; la note de chaque membre peut être différente
return-subject = Rapport sur { $name }
return-heading = Rapports, sous les noms { $name }.md et { $name }.html dans la branche { $branch } :
return-preview = Rien n'a été poussé. Quiconque peut lire un dépôt lira son rapport. Ajoutez `--apply` pour pousser les rapports.
return-pushed = poussé, { $text }
return-would-push = à pousser, { $text }
return-unchanged = inchangé, { $text }
return-waits = écarté : { $reason }
return-failed = échec : { $reason }
return-mark = note { $mark }
return-other-mark = { $id } a une autre note, envoyez donc vous-même `{ $path }`
return-not-due = l'échéance est le { $date }, plus l'éventuel délai de grâce
return-not-final = la note de { $id } n'est pas définitive ({ $text })
return-collected-early = le dernier ramassage précède l'échéance ; lancez d'abord `{ $command }`
return-no-report = un étudiant absent ou dispensé n'a pas de rapport
return-empty-repository = le dépôt n'a aucune branche, et la nôtre deviendrait donc sa branche par défaut
return-hook = le dépôt a le hook `{ $name }`, qui s'exécuterait sous votre compte ; retirez-le, ou donnez l'adresse d'un serveur
return-public = tout le monde peut lire `{ $name }`, et la note serait donc publique ; demandez à l'étudiant de rendre le dépôt privé
return-maybe-public = impossible de savoir si le dépôt est public ({ $reason })
return-failures = { $count ->
        [one] 1 dépôt n'a pas reçu son rapport
       *[other] { $count } dépôts n'ont pas reçu leur rapport
    }, comme indiqué ci-dessus ; corrigez la cause, puis relancez la même commande
return-no-repositories = `{ $path }` ne ramasse aucun dépôt, et ses rapports ne peuvent donc pas être poussés
return-edit-waits = aucun rapport n'a été poussé, car une modification attend ; annulez-la ou appliquez-la avec `{ $command }`, puis rendez les rapports
