## The French for texts whose English is in doc comments of grader/cli, or in the crate clap.
##
## The message `about-COMMAND` describes a command. Its attributes describe the command's options, by
## their long names, and its positional arguments, by their IDs. Only the commands of students have
## attributes. The attributes of `values-OPTION` describe the values of an option.

about-moulinette = La moulinette d'un cours de systèmes distribués, qui note aussi d'autres cours de Rust
    .more = Codes de sortie : 0 succès, 1 condition comme --fail-under non remplie ou problème trouvé par `verify`, 2 arguments invalides, 3 cours ou barème invalide, 70 notation échouée ou interrompue, sans note.
    .course = Le dossier du cours [par défaut : le cours du programme, s'il en a un]
    .rubrics = Lire les barèmes dans un autre dossier ; une classe garde ce choix jusqu'à `--rubrics none`
    .assignment = Travailler sur les exercices d'un devoir (voir `moulinette list`)
    .cache-dir = Le dossier du kit et des résultats en cache [par défaut : le cache de l'utilisateur]
    .allow-host-loopback = Faute d'espaces de noms, laisser les exercices en réseau utiliser le réseau de la machine (seulement dans un conteneur jetable)
    .lang = La langue des énoncés, du code de départ, des rapports et de l'aide [par défaut : celle du système ou de l'archive du cours]
    .quiet = N'afficher ni la progression ni les avertissements
    .verbose = Afficher sur la sortie d'erreur chaque commande lancée

## Options that several commands have

-exercise = Autre façon de nommer un exercice ; peut être répété
-exercises = Les exercices, par identifiant, numéro ou titre
-format = Le format du rapport sur la sortie standard [par défaut : terminal]
-report = Écrire aussi un rapport dans un fichier, comme `junit=report.xml` ; peut être répété
-audience = Le destinataire des rapports ; seule l'équipe enseignante voit les points des vérifications cachées, et la cause de l'échec d'une vérification secrète
-max-score = Le nombre de points de la note maximale, dans les formats `gradescope` et `classroom50` [par défaut : l'échelle du cours]
-sandbox-default = [par défaut : auto, mais seule une archive du cours accepte une machine sans isolation]

## The commands of students

about-init = Créer un dépôt avec le code de départ, ou y ajouter des exercices
    .examples = init travail
    .dir = Le dépôt ; le travail qui s'y trouve est conservé
    .positional = Les exercices à ajouter [par défaut : tous ceux qui sont publiés]
    .exercise = { -exercise }
    .ci = Ajouter un workflow qui note chaque push ; demande --handout-url
    .handout-url = L'adresse du fichier écrit par `handout --archive`, pour la CI et le conteneur de développement ; `{"{"}arch{"}"}` y désigne l'architecture de la machine
    .handout-sha256 = N'accepter que l'archive qui a cette empreinte ; à répéter pour chaque architecture [par défaut : celle publiée à URL.sha256]

about-list = Lister les exercices et les devoirs
    .examples = list
    .format = Le format de la liste ; `json` ajoute les types de vérifications et les notions

about-show = Afficher l'énoncé d'un exercice, ou les règles des rendus
    .examples =
        show ex00
        show --policy
    .positional = { -exercises }
    .exercise = { -exercise }
    .checks = Lister aussi les vérifications de chaque exigence
    .policy = Afficher les règles qu'un rendu doit respecter, au lieu d'un énoncé

about-grade = Noter un rendu, c'est-à-dire un dossier qui contient un ou plusieurs exercices
    .examples =
        grade travail
        grade . ex00 ex01
        grade travail.zip --assignment semaine-1 --report html=report.html
    .dir = Le rendu : un dossier ou une archive qui contient un ou plusieurs exercices, ou un seul fichier .rs
    .positional = { -exercises } [par défaut : tous]
    .exercise = { -exercise }
    .format = { -format }
    .output = Écrire le relevé dans ce fichier, en JSON [par défaut sans --format : scorecard.json, tel que l'étudiant le voit]
    .report = { -report }
    .audience = { -audience }
    .max-score = { -max-score }
    .fail-under = Sortir avec le code 1 si la note est sous ce seuil : 60%, 12/20 ou `pass-mark`
    .fail-on-critical = Sortir avec le code 1 si une vérification critique plafonne un exercice, quelle que soit la note
    .baseline = Sortir avec le code 1 si une vérification réussie dans ce relevé JSON échoue à présent
    .allow-crate = Ajouter au cours une crate qui manque à un rendu, et noter avec elle ; peut être répété
    .refuse-crate = Rendre définitives, sans cette crate, les notes qui l'attendent ; peut être répété
    .seed = La seed des entrées générées ; une même seed donne le même relevé
    .jobs = Le nombre de tâches en parallèle [par défaut : le nombre de cœurs]
    .sandbox = La façon d'isoler le rendu { -sandbox-default }
    .no-cache = Noter de nouveau les exercices inchangés, et remplacer leurs résultats en cache
    .deadline = S'arrêter après cette durée (comme 540, 90s ou 9m), avec un rapport sur les exercices déjà notés
    .submitted-at = La date du rendu au format RFC 3339, pour les pénalités de retard

about-watch = Noter un exercice à chaque enregistrement
    .examples = watch travail
    .dir = Le dossier d'un exercice, ou un dossier qui en contient un par exercice
    .positional = { -exercises } [par défaut : tous]
    .exercise = { -exercise }
    .seed = La seed des entrées générées
    .sandbox = La façon d'isoler le rendu { -sandbox-default }
    .poll = Chercher les modifications à intervalles réguliers, sur un disque qui ne les signale pas

about-explain = Détailler la dernière notation d'un exercice ou d'une vérification, avec des indices
    .examples =
        explain ex00
        explain ex00 spec/test_merge
    .subjects = Un exercice, une vérification ou les deux, comme `ex00 spec/test_merge` [par défaut : tout]
    .exercise = Autre façon de nommer l'exercice
    .scorecard = Un relevé écrit par `grade --output` [par défaut : la dernière notation]

about-replay = Rejouer une vérification en échec sur les sources actuelles, ou en faire un test
    .examples = replay --check spec/test_merge
    .card = Un relevé écrit par `grade --output` ou `cohort`, ou un exercice de la dernière notation [par défaut : la dernière notation]
    .dir = Le rendu, comme pour `grade` [par défaut : les sources notées, pour le relevé d'une classe ; le dossier de la dernière notation, sans `--check` ; sinon le dossier courant]
    .check = La vérification à lancer, comme `hidden/merge_is_monotonic` ; ce qui précède `/` est facultatif [par défaut : l'échec que montre le rapport]
    .exercise = L'exercice, si plusieurs ont une vérification en échec de ce nom
    .write-test = Écrire le contre-exemple dans le dossier `tests/` de la crate, comme test pour `cargo test`
    .audience = Le destinataire du résultat ; seule l'équipe enseignante voit la cause de l'échec d'une vérification secrète [par défaut : le destinataire du relevé]
    .sandbox = La façon d'isoler le rendu et la solution de référence { -sandbox-default }

about-report = Présenter un relevé enregistré dans le format voulu, sans noter de nouveau
    .examples = report card.json --format html > report.html
    .scorecard = Un relevé écrit par `grade --output` [par défaut : la dernière notation]
    .format = { -format }
    .output = Écrire aussi le relevé dans un fichier, en JSON
    .report = { -report }
    .audience = { -audience }
    .max-score = { -max-score }

about-doctor = Vérifier le compilateur, le bac à sable et le cache de cette machine
    .examples = doctor

about-completions = Afficher un script de complétion pour un shell
    .examples = completions bash > ~/.local/share/bash-completion/completions/moulinette
    .shell = Le shell auquel le script est destiné

## The other commands, for the overview

about-handout = Écrire l'archive du cours, sans les solutions, pour les étudiants et la CI
about-cohort = Noter toute une classe : un dossier de rendus, ou le téléchargement d'une plateforme de cours
about-sync = Récupérer les rendus de Moodle, les noter, et renvoyer les rapports et les notes
about-mark = Lire, commenter et noter à la main le code d'une classe, dans un navigateur
about-rescore = Prévisualiser ou appliquer une modification des barèmes, des ajustements ou d'un cours synchronisé
about-history = Lister les modifications des notes d'une classe, ou revenir à un état antérieur
about-similarity = Classer les rendus qui se ressemblent dans une classe notée (demande copydetect)
about-rubric = Exporter, vérifier ou afficher des barèmes
about-kit = Gérer le kit : crates, juges et programmes de référence précompilés
about-new = Créer votre cours, en adopter un qui utilise `cargo test`, ou ajouter un exercice
about-verify = Vérifier que solutions, code de départ, mutants et exemples ont les résultats attendus
about-schema = Afficher le schéma JSON d'un format de fichier

## Values

values-ci =
    .github = GitHub Actions
    .gitlab = GitLab CI/CD
values-format =
    .terminal = un résumé, avec la première chose à corriger dans chaque exercice
    .json = le relevé complet
    .markdown = du Markdown, pour une pull request ou le résumé d'un job
    .html = une page web autonome
    .junit = du XML JUnit, pour GitLab, Artemis et d'autres systèmes de CI
    .github = des annotations de GitHub Actions
    .gradescope = le fichier `results.json` de Gradescope
    .classroom50 = le fichier `result.json` de Classroom 50
values-sandbox =
    .auto = employer toutes les protections que la machine permet
    .strict = refuser de noter sans isoler la mémoire, les processus, le réseau et les fichiers
    .off = ne rien isoler ; chaque rapport le signale

# The words in capitals that stand for a value, as in `--cache-dir <DIR>`.
placeholders =
    .CARD = RELEVÉ
    .CHECK = VÉRIFICATION
    .COMMAND = COMMANDE
    .DIR = DOSSIER
    .DURATION = DURÉE
    .EXERCISE = EXERCICE
    .EXERCISES = EXERCICES
    .FILE = FICHIER
    .FORMAT = FORMAT
    .HEX = HEX
    .ID = ID
    .MODE = MODE
    .N = N
    .NAME = NOM
    .PCT = SEUIL
    .POINTS = POINTS
    .SCORECARD = RELEVÉ
    .SERVICE = SERVICE
    .SHELL = SHELL
    .TIME = DATE
    .URL = URL
    .VERSION = VERSION
    .WHO = QUI

## The texts of clap

clap-arguments = Arguments :
clap-help = Afficher l'aide
clap-version = Afficher la version
clap-default = [par défaut : { $value }]
clap-variable = [variable d'environnement : { $name }]
clap-values = [valeurs possibles : { $values }]
clap-described-values = Valeurs possibles :
clap-unknown-command = la commande `{ $command }` n'existe pas
clap-missing-command = il manque une commande
clap-unknown-argument = l'argument `{ $argument }` est inconnu ou de trop
clap-missing-argument = il manque { $argument }
clap-missing-value = il manque la valeur de `{ $argument }`
clap-invalid-value = la valeur `{ $value }` ne convient pas à `{ $argument }`
clap-no-integer = donnez un nombre entier, sans signe
clap-repeated-argument = `{ $argument }` ne peut pas être répété
clap-conflict = `{ $argument }` est incompatible avec `{ $other }`
clap-suggestion = Vouliez-vous écrire `{ $suggestion }` ?
clap-see-help = Pour en savoir plus, ajoutez `--help`.
