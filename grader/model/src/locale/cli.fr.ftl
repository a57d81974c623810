
## The frame of the help. `help.fr.ftl` describes the commands and their options.

help-usage = Utilisation :
help-commands = Commandes :
help-commands-for-students = Commandes pour les étudiants :
help-commands-for-instructors = Commandes pour l'équipe enseignante (leur aide est en anglais) :
help-commands-for-authors = Commandes pour les auteurs de cours (leur aide est en anglais) :
help-see-examples = Ajoutez `--help` à une commande pour en voir des exemples.
help-options = Options :
help-examples =
    { $count ->
        [one] Exemple :
       *[other] Exemples :
    }
help-global-options = Options globales :
help-see-global-options = `moulinette --help` les décrit.
version-with-course = { $version } (version de l'équipe enseignante : contient les solutions, ne la donnez pas aux étudiants)
version-of-handout = { $version } (archive du cours)
version-without-course = { $version } (sans cours intégré)

## Messages on standard error

stderr-error = erreur : { $text }
stderr-warning = avertissement : { $text }
stderr-note = remarque : { $text }
usage-nothing-graded = rien n'a encore été noté ; lancez `{ $command }` dans le dossier de votre travail
usage-no-scorecard = `{ $path }` n'est pas un relevé valide : { $reason } ; donnez un fichier que `grade` a écrit avec `--output`
usage-surplus-subject = l'argument `{ $subject }` est de trop ; donnez au plus un exercice, une vérification et un relevé
usage-replay-of-lint = `{ $check }` n'exécute pas de code, il n'y a donc rien à rejouer ; `explain` affiche ses résultats
usage-ambiguous-check = plusieurs vérifications portent ce nom ; donnez { $choices }
usage-or = ou
usage-unknown-check = le relevé ne contient pas de vérification `{ $name }` ; { $advice }
usage-similar-check = vouliez-vous écrire `{ $check }` ?
usage-omit-check = omettez ce nom pour voir les échecs
usage-no-file = le fichier `{ $path }` n'existe pas
usage-forbidden-file = vous n'avez pas le droit de lire le fichier `{ $path }`
usage-folder-as-file = `{ $path }` est un dossier, et non un fichier

## The reasons for which the value of an option is refused

value-threshold = donnez un seuil comme `60%` ou `12/20`, ou bien `pass-mark`
value-duration = donnez une durée non nulle, comme `540`, `90s` ou `9m`
value-time = donnez une date, une heure et un décalage par rapport à UTC, comme `2027-01-31T23:59:00+01:00`
value-report = donnez un format et un fichier, comme `junit=report.xml`
value-format = le format `{ $name }` n'existe pas ; choisissez parmi { $known }
value-points = donnez un nombre strictement positif, avec au plus deux décimales
value-url = donnez une adresse en https:// ou en http://, sans espace
value-checksum = donnez les 64 chiffres hexadécimaux du fichier .sha256
baseline-unreadable = { $reason } ; donnez un relevé écrit par `--output`
baseline-malformed = ce n'est pas un relevé ({ $reason }) ; donnez-en un écrit par `--output`
baseline-no-mark = cette notation n'a pas donné de note ; écrivez un nouveau relevé de référence avec `--output`

## Faults of the host

host-damaged-handout = l'archive du cours est abîmée ou incomplète : `{ $path }` est absent, illisible ou modifié ; téléchargez-la et extrayez-la de nouveau, sans en sortir `bin/moulinette` (un lien symbolique vers ce fichier convient)
host-other-rust = cette archive du cours demande { $required } (sur cette machine : { $found }) ; lancez `rustup toolchain install { $release }` et supprimez la variable RUSTC, ou indiquez ce compilateur dans RUSTC
host-no-working-rustc = aucun rustc en état de marche
host-other-build = { $compiler }, qui ne peut pas lire ses bibliothèques : { $reason }
host-no-rustc = impossible de lancer `{ $rustc }` : { $reason } ; installez Rust avec rustup, ou indiquez le compilateur dans RUSTC
host-no-linker = cette machine n'a pas d'éditeur de liens ; installez-en un (sous Debian : apt-get install gcc libc6-dev)
host-no-c-library = l'éditeur de liens a besoin de `{ $file }` ; installez les fichiers de développement de la bibliothèque C (sous Debian : apt-get install gcc libc6-dev)
host-open-files = augmentez le nombre de fichiers ouverts autorisé, par exemple avec `ulimit -n 1024`
host-full-disk = un disque est plein ; libérez de la place, ou choisissez d'autres dossiers avec TMPDIR et --cache-dir
host-full-cache = le disque du cache `{ $path }` est plein ; libérez de la place, ou choisissez un autre dossier avec --cache-dir
host-noexec-cache = le cache `{ $path }` est monté en `noexec`, ce qui empêche d'y lancer les vérifications ; choisissez un autre dossier avec --cache-dir
host-noexec-scratch = le dossier temporaire `{ $path }` est monté en `noexec`, ce qui empêche d'y lancer les programmes compilés ; indiquez un autre dossier dans TMPDIR
host-read-only-cache = le cache `{ $path }` est en lecture seule et ne contient pas de kit ; choisissez un autre dossier avec --cache-dir

## The command `doctor`. A label has at most 11 characters, or as many as the linker's.

doctor-label-toolchain = compilateur
doctor-label-linker = éditeur de liens
doctor-label-scratch = temporaire
doctor-label-cores = cœurs
doctor-label-course = cours
doctor-label-program = programme
doctor-label-handout = archive
doctor-label-sandbox = bac à sable
doctor-label-self-test = autotest
doctor-toolchain = { $release } dans { $path }
doctor-old-rust = trop ancien : le cours demande { $needed } ; lancez `rustup update`
doctor-rustc-for-jobs = dans le bac à sable : { $path }
doctor-no-hooks = avertissement : avec ce Rust, les affichages et les pauses consomment le temps des vérifications cachées, ce qui peut baisser les notes ; indiquez dans RUSTC le compilateur de { $rust }
doctor-unreadable-std = impossible de lire sa bibliothèque standard : { $reason }
doctor-no-cargo-needed = inutile pour la notation
doctor-missing = absent : { $reason }
doctor-git-needed = les classes sur git demandent { $needed } ou plus récent
doctor-old-git = { $version }, qui est trop ancien : { $text }
doctor-no-git = absent : { $text }
doctor-no-linker = absent : installez un compilateur C (sous Debian : apt-get install gcc libc6-dev)
doctor-course =
    { $count ->
        [0] aucun ; passez `--course DOSSIER`
        [one] 1 exercice, { $kit }
       *[other] { $count } exercices, { $kit }
    }
doctor-handout = intacte, dans { $path }
doctor-old-glibc = { $installed } est trop ancienne : cette archive du cours demande { $required } ; utilisez un système plus récent ou un conteneur
doctor-layer-active = actif
doctor-layer-untested = disponible, mais la compilation d'essai a échoué
doctor-layer-off = désactivé
doctor-layer-unavailable = indisponible : { $reason }
doctor-weak-isolation = sans `--sandbox auto`, le code d'autrui est refusé : { $reasons }
doctor-no-network = les exercices en réseau ne peuvent pas être notés : { $reason }
doctor-coarse-clock = l'horloge de ce processeur ne permet pas de mesurer les budgets de temps ; les notes qui en dépendent sont provisoires
doctor-self-test-passed = un programme a été compilé, lié et lancé dans le bac à sable
doctor-self-test-failed = échec : { $reason }
doctor-verdicts-right = justes pour les tests, `should_panic` et les doctests
doctor-verdicts-wrong = impossible de noter avec { $toolchain } : { $reason }
doctor-other-rust = indiquez dans RUSTC le compilateur d'une autre version de Rust

# The common reasons for which the crate `sandbox` finds a layer unavailable.
sandbox-phrases =
    .not-root = seul root peut donner à chaque tâche son propre utilisateur
    .capability = root n'a pas { $capability } ici
    .fixed-groups = ce conteneur ne peut pas changer de groupe
    .shared-proc = impossible de monter un nouveau `/proc`, les compilateurs voient donc celui de la machine
    .emulator = les programmes tournent dans un émulateur
    .landlock = il faut l'ABI { $needed } de Landlock, et le noyau n'a que la { $found }
