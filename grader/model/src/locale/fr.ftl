### French messages, in Fluent syntax. All languages have the same messages in the same order.

## Shared

number = { $value }
points =
    { $count ->
        [one] { $count } point
       *[other] { $count } points
    }
part-of = { $part } sur { $total }
labelled = { $label } : { $text }
joined = { $first } ; { $second }
sentences = { $first } { $second }
and-more =
    { $count ->
        [one] { $names } et { $count } autre
       *[other] { $names } et { $count } autres
    }
critical = { $text } (critique)
provisional = provisoire
at-least = au moins { $text }
column-exercise = Exercice
column-mark = Note
column-checks = Vérif. réussies
column-concept = Notion
concepts-to-review = Notions à revoir

## The whole grading

no-mark = Pas de note : la notation est incomplète
no-mark-preview = Ces points sont un aperçu. Pour obtenir une note, lancez `{ $command }`
mark = Note { $mark } / { $scale }
mark-automatic = Partie automatique { $mark } / { $scale } (ramenée au maximum ; en attente de la notation manuelle)
mark-letter = lettre { $letter }
mark-passed = validé (seuil { $threshold })
mark-not-passed = non validé (seuil { $threshold })
mark-undecided = indécis (seuil { $threshold })
range = { $first } à { $last }
card-written = fichier `{ $file }` écrit
card-has-students-view = `{ $file }` contient la vue de l'étudiant, contrairement au rapport ; `--output` écrit celle de l'enseignant
card-is-earlier = `{ $file }` n'a pas été supprimé, et peut contenir la note d'une notation précédente
card-not-written = `{ $file }` n'a pas été écrit : { $reason } ; choisissez un fichier avec `--output`
card-is-in-course = ce fichier ferait partie du cours
card-is-link = c'est un lien
card-is-baseline = c'est le fichier de `--baseline`
card-is-other-file = ce fichier existe et contient autre chose que des résultats
card-is-read-only = ce fichier est en lecture seule
submitted-mean = Moyenne des exercices rendus ({ $submitted } sur { $total }) : { $mark } / { $scale }
not-submitted = Non rendu : { $names }
not-graded = Non noté : { $names } : { $reason }
warning = Avertissement : { $text }
note = Remarque : { $text }
ignored = Ignoré (ne contient aucun exercice noté) : { $names }
voided = Ne compte pas : { $exercise } { $check } : { $reason }
without-hidden = sans les vérifications masquées
withheld = Les résultats des vérifications cachées et des tests secrets sont masqués jusqu'au { $time }. Cette note ramène les autres vérifications au maximum, et n'est pas définitive.
withheld-watch = les vérifications cachées sont omises jusqu'à leur date limite
provisional-cause = Note provisoire : { $text }
provisional-notice = Note provisoire : la borne basse compte les vérifications indécises comme échouées, la borne haute comme réussies ; sauf autre conseil d'une de ces vérifications, relancez la notation
own-error = erreur : { $text }
own-error-place = dans { $place }
completion-missing = ajoutez ces déclarations, dont les vérifications ont besoin
completion-cut = La commande `explain` affiche la suite.
completion-cause = Cause : { $cause }
completion-notice = Note provisoire : il manque à { $exercise } des déclarations dont ses vérifications ont besoin ; la borne basse compte ces vérifications comme échouées, la borne haute comme réussies si leurs fonctions sont écrites ; ajoutez les déclarations et relancez la notation
lacks-crate = Note provisoire : le cours ne propose pas { $names }
lacks-crate-student = Étudiant : utilisez les crates que l'énoncé indique, ou demandez à votre enseignant
lacks-crate-instructor = Enseignant : relancez la notation avec `{ $allow }` ; avec `--refuse-crate` à la place, la borne basse est définitive
lacks-folder = Note provisoire : le rendu n'a pas de dossier lisible pour { $names }
lacks-folder-student = Étudiant : donnez à la moulinette un dossier parent qui contient toutes vos crates, chacune sous un nom distinct
lacks-source = Note provisoire : la moulinette n'a que crates.io et son propre compilateur, et il lui manque donc { $names }
lacks-source-student = Étudiant : modifiez Cargo.toml pour utiliser ce que l'énoncé indique
lacks-excluded = Note provisoire : une crate partagée utilise { $names }, que l'exercice exclut
lacks-excluded-student = Étudiant : déplacez ce code dans une crate que cet exercice n'utilise pas, ou demandez à votre enseignant
lacks-excluded-instructor = Enseignant : modifiez `excluded_crates` et relancez la notation, ou rendez la borne basse définitive avec `{ $refuse }`
lacks-edition = Note provisoire : aucun test ne compile, peut-être parce que le cours n'est pas écrit pour l'édition { $names }
lacks-edition-student = Étudiant : reprenez la valeur de `edition` du Cargo.toml fourni
lacks-script = Note provisoire : le travail a peut-être besoin de son propre script de compilation, que la moulinette n'exécute pas : { $names }
lacks-script-student = Étudiant : placez dans `src/` le code ou les valeurs que le script génère, et retirez le script
lacks-platform = Note provisoire : le travail contient du code propre à un autre système que le Linux de la moulinette : { $names }
lacks-platform-student = Étudiant : retirez le code ou l'import qui est propre à votre système
lacks-rust = Note provisoire : le travail utilise une fonctionnalité instable dans la version que la moulinette a de { $names }
lacks-rust-student = Étudiant : écrivez sans cette fonctionnalité le code que l'erreur désigne
lacks-upload-instructor = Enseignant : demandez un autre rendu, ou rendez la borne basse définitive avec `{ $refuse }`
extra-crates-notice = { $exercise } a été compilé avec des crates autorisées sur demande : { $names }
weight-zero = aucun point dans le barème
lint-criterion = Style du code : { $name }
hand-marked = Noté à la main : { $exercise } { $title } : { $points }
hand-awaited = À noter à la main : { $exercise } { $title } ({ $points })
hand-comment = { $place } : { $text }
hand-cost = { $title } : −{ $points }
hand-bonus = { $title } : +{ $points }
hand-assessment = Appréciation d'ensemble, hors commentaires
hand-floor = Un critère ne descend pas en dessous de 0
hand-ceiling = Un critère ne dépasse pas son maximum
hand-notice = Ces notes ne comptent que la partie automatique, ramenée au maximum. La note finale inclut la notation manuelle.
late-deduction = Rendu avec { $days } de retard : la note globale passe de { $before } à { $after }
late-rule-end = La période de retard se termine le { $date }
adjusted-mark = Note ajustée de { $before } à { $after } : { $reason }
adjusted-exercise = Exercice { $exercise } ajusté de { $before } à { $after } : { $reason }
trust = Points déclarés par le processus du rendu (tests publics, allocations) : { $inside }. Vérifiés par le juge : { $outside }.

## Gates

gates-failed =
    { $count ->
        [one] condition non remplie : { $gates }
       *[other] conditions non remplies : { $gates }
    }
gates-undecided =
    { $count ->
        [one] condition { $gates } indécise
       *[other] conditions { $gates } indécises
    }
gates-met = Conditions remplies : { $gates }
gate = Condition { $gate } : { $text }
gate-mark-below = la note est inférieure à { $threshold }
gate-grade-submitted = { $reason } ; les exercices non rendus comptent pour 0 ; pour ne juger que les autres, lancez `{ $command }`
gate-unrounded-mark-below = la note est inférieure à { $threshold } avant arrondi
gate-critical = des vérifications critiques échouent dans { $names }
gate-regressions = des vérifications ne réussissent plus dans { $names }
gate-undecided-mark = l'issue dépend de vérifications indécises, qui ne vous sont pas reprochées
gate-undecided = l'issue dépend de vérifications indécises dans { $names }
gate-nothing-compared = rien n'a été comparé, car le relevé de référence ne contient aucune réussite à ces vérifications ; prenez le relevé de cette notation comme référence
gate-no-checks = ce rapport n'a aucune vérification critique ; seule l'option `--fail-under` peut juger le travail
gate-no-mark = il n'y a pas de note à juger tant que les résultats sont masqués
gate-untested = cette archive du cours vérifie seulement que { $exercise } compile ; sa note ne juge donc pas le travail

## One exercise

state-missing = non rendu
state-unfinished = non noté
state-refused = refusé
state-build-failed = ne compile pas
late = retard
is-capped = plafonné
summary-graded =
    { $count ->
        [one] { $count } vérification réussie sur { $total }
       *[other] { $count } vérifications réussies sur { $total }
    }
summary-refused = refusé, donc aucune vérification n'a été lancée
summary-penalised = { $summary }, mais { $points } en moins pour { $causes }
cap-scales = Plafonné : noté sur { $limit } ({ $uncapped } avant plafond, { $scaled } après)
before-cap = { $mark } avant plafond
capped =
    { $count ->
        [one] { $effect } car { $count } vérification critique ne réussit pas
       *[other] { $effect } car { $count } vérifications critiques ne réussissent pas
    }
capped-unfinished = { $effect } car une opération de base est inachevée
cap-unchecked = Noté sur { $limit } (de { $uncapped } à { $scaled }) car les vérifications critiques n'ont pas pu être exécutées : { $state }
cap-unchecked-summary = noté sur { $limit }
capped-undecided =
    { $count ->
        [one] { $effect } si une vérification critique indécise échoue
       *[other] { $effect } si l'une des { $count } vérifications critiques indécises échoue
    }
file-problems =
    { $count ->
        [one] { $count } problème de fichier
       *[other] { $count } problèmes de fichier
    }
policy-violations =
    { $count ->
        [one] { $count } infraction aux règles
       *[other] { $count } infractions aux règles
    }
compiler-warnings =
    { $count ->
        [one] { $count } avertissement du compilateur
       *[other] { $count } avertissements du compilateur
    }
undocumented-items =
    { $count ->
        [one] { $count } élément public sans documentation
       *[other] { $count } éléments publics sans documentation
    }
penalty = { $cause } : { $points } en moins
penalty-capped = { $cause } : { $points } en moins (le maximum)
compile-errors = code qui ne compile pas
replaced-functions = Noté avec `todo!()` à la place de : { $names }
removed-items = Noté sans : { $names }
compiler-version = La moulinette utilise Rust { $rust }
compiler-and-release = La moulinette utilise Rust { $rust } et `{ $release }`
compiler-later-release = { $text }. Si cargo compile ce travail, l'enseignant peut relancer la notation avec `--allow-crate { $name }`
days =
    { $count ->
        [one] { $count } jour
       *[other] { $count } jours
    }
days-of-24-hours = jours de 24 heures
calendar-days = jours calendaires, fuseau { $zone }
lateness = rendu avec { $days } de retard : { $points } en moins, il reste { $kept } % de la note ({ $kind }, tout jour entamé compte ; échéance { $due })
lateness-without-penalty = rendu avec { $days } de retard ({ $kind }, tout jour entamé compte ; échéance { $due })
breakdown-awaited = pas encore noté
breakdown-by-hand = noté à la main
breakdown-comments = Lire les commentaires
breakdown-lower-bound = au moins ces points, car une vérification est indécise
breakdown-rescaled = Ramené au maximum en attendant la notation manuelle
breakdown-largest-penalty = le maximum pour cette pénalité
breakdown-floor = Une note ne descend pas en dessous de 0
breakdown-bonus-limit = Limité à { $scale }, bonus compris
breakdown-rounding = Arrondi
breakdown-late = rendu avec { $days } de retard
breakdown-kept = il reste { $kept } % de la note
breakdown-late-overall = la note globale perd { $points }, et passe de { $before } à { $after }
breakdown-due = échéance { $due } ({ $kind }, tout jour entamé compte)
breakdown-adjusted = ajusté par l'enseignant
breakdown-provisional-mark = Note provisoire
breakdown-exercise-mark = Note de l'exercice
breakdown-provisional-exercise-mark = Note provisoire de l'exercice
breakdown-mean = Moyenne de tous les exercices
breakdown-overall-mark = Note globale
breakdown-automatic-part = Partie automatique, en attendant la notation manuelle
breakdown-failures =
    { $count ->
        [one] Échec
       *[other] Échecs
    }

## One check

failure-title = { $checks } : { $outcome }
outcome-passed = réussite
outcome-todo = todo!() atteint
outcome-failed = échec
outcome-timed-out = délai dépassé
outcome-crashed = plantage
outcome-memory = mémoire épuisée
outcome-output = trop de texte affiché
outcome-threads = trop de threads lancés
outcome-disk = espace disque dépassé
outcome-resource = limite de ressource dépassée
outcome-not-compiled = compilation impossible avec votre code
outcome-unwritten = une fonction nécessaire reste à écrire
outcome-not-run = pas d'exécution
outcome-inconclusive = résultat indécis (ni réussite ni échec)
label-rule = règle :
label-call = appel :
label-expected = attendu :
label-actual = obtenu :
label-left = gauche :
label-right = droite :
label-measured = mesure :
label-location = ligne :
label-code = code :
label-test = test :
label-warning = alerte :
expected-working-code = du code qui fonctionne, seul à pouvoir valider un budget
actual-needed-check-fails = ce budget exige la vérification `{ $check }`, qui ne réussit pas
actual-budget-unmeasured = ce budget n'a pas été mesuré, car il exigeait une vérification qui a dépassé son délai ; relancez la notation
actual-needed-check-undecided = ce budget exige la vérification `{ $check }`, qui est indécise
actual-private-input = masqué jusqu'au rapport final, car l'entrée peut être privée ; notez votre travail avec l'archive du cours pour voir une entrée qui échoue
expected-no-panic = aucune panique
expected-panic = la panique que le test demande
expected-equal = les valeurs de gauche et de droite sont égales
expected-unequal = les valeurs de gauche et de droite diffèrent
expected-test-passes = le test réussit
expected-in-time = le code se termine à temps
expected-no-crash = aucun plantage
expected-within-limits = le code respecte les limites
expected-written = les fonctions nécessaires sont écrites, avec les signatures demandées
expected-compiles = la vérification compile avec votre code
actual-panic = panique : { $text }
actual-error = le test a rendu une erreur : { $text }
case-status = code de sortie { $status }
case-error-status = le code de sortie d'une erreur
case-output = la sortie
case-error-output = la sortie d'erreur
case-line = la ligne { $number } de { $output } est { $text }
case-no-line = { $output } n'a pas de ligne { $number }
case-some-line = { $output } a une ligne { $text }
case-line-count = exemplaires de la ligne { $text } dans { $output } : { $count }
case-pattern = une ligne de { $output } correspond à { $text }
case-no-match = à partir de la ligne { $number }, aucune ligne ne correspond
case-token = la ligne { $number } de { $output } contient { $text }
case-end = { $output } se termine ici
case-tolerance = { $expected }, avec une tolérance de { $tolerance }
case-file = le programme écrit { $output }
case-no-file = il manque { $output }
case-right-output = une sortie que l'énoncé permet
case-other-output = la sortie ci-dessous
case-not-text = la sortie n'est pas en UTF-8
budget-growth-limit = une entrée { $input } fois plus grande prend au plus { $time } fois plus de temps
budget-growth = une entrée { $input } fois plus grande a pris { $time } fois plus de temps
budget-growth-figures = exposant de croissance { $value } (entre { $low } et { $high }) ; la limite est de { $limit }
budget-time-limit = au plus { $time } fois le temps de la solution de référence
budget-time = { $time } fois le temps de la solution de référence
budget-time-figures = rapport des temps { $value } (entre { $low } et { $high }) ; la limite est de { $limit }
budget-with-reference = { $figures } ; la solution de référence obtient { $reference }
budget-count-figures = { $count } ; la limite est de { $limit }
budgets-heading = Budgets, comparés à la solution de référence
budget-allocations-limit =
    { $count ->
        [0] aucune allocation de mémoire
        [one] au plus { $count } allocation de mémoire par appel
       *[other] au plus { $count } allocations de mémoire par appel
    }
budget-allocations =
    { $count ->
        [one] { $count } allocation de mémoire par appel
       *[other] { $count } allocations de mémoire par appel
    }
budget-at-size = { $limit } (mesure à la taille { $size })
budget-at-sizes = { $limit } (exposant de croissance { $exponent }, mesuré pour des tailles de { $first } à { $last })
budget-limit-too-low = la limite de { $limit } est trop basse, car la solution de référence atteint { $value } ; l'enseignant doit relever `{ $check }` dans le barème de { $exercise }
budget-limit-too-close = la solution de référence atteint { $value }, ce qui n'est pas nettement sous la limite de { $limit } ; relancez la notation sur une machine au repos, ou demandez à l'enseignant de relever `{ $check }` dans le barème de { $exercise }
budget-count-limit = au plus { $count } { $unit }
budget-count = { $count } { $unit }
diff-legend = attendu -, obtenu +
test-printed = Le test a affiché :
case-arguments = Arguments :
case-input = Entrée :
case-diff = Sortie (attendue -, obtenue +) :
case-stderr = Sortie d'erreur :
returns-normally = se termine normalement
hint = Indice. { $text }
hint-for = Indice pour { $requirement }. { $text }
requirement = { $id }. { $text }
invariant = Invariant { $id }. { $text }
several-requirements = Exigences vérifiées ensemble : { $ids }
likely-requirements = d'autres échecs désignent { $ids }
hint-reread = Relisez l'exigence { $requirement } dans `{ $command }`.
hint-reread-statement = Relisez l'exigence { $requirement } dans l'énoncé.
hint-race = Indice. C'est une situation de compétition. Les appels sont justes l'un après l'autre, et faux si l'un interrompt l'autre. Cherchez une valeur lue sous un verrou, et utilisée une fois ce verrou relâché.
hint-concepts = Notions du cours à revoir : { $concepts }.

runtime-phrases =
    .todo-message = panique : un `todo!()` reste à remplacer : { $text }
    .todo = panique : un `todo!()` reste à remplacer{ $text }
    .unwrap = panique : `unwrap()` appelé sur `None`{ $place }
    .unwrap-error = panique : `unwrap()` appelé sur une erreur : { $text }
    .index = panique : index hors limites : la longueur est { $length }, mais l'index est { $index }
    .overflow = panique : dépassement de capacité d'un entier ({ $operation }){ $place }
    .division = panique : division par zéro{ $place }
    .not-equal-because = les deux valeurs diffèrent : { $message }
    .equal-because = les deux valeurs sont égales : { $message }
    .panic = panique : { $text }
    .unwritten = `{ $function }` reste à écrire
    .broken = `{ $function }` ne compile pas
    .unavailable = indisponible : { $text }
    .not-equal = les deux valeurs diffèrent{ $text }
    .equal = les deux valeurs sont égales{ $text }
    .assertion = cette condition est fausse : { $text }
    .no-panic = le test n'a pas paniqué{ $place_phrase }
    .other-panic = le message de la panique n'a pas le texte attendu
    .placeholder = du code qui reste à écrire ne vaut pas la panique attendue : { $text }
    .emulated = trop lent dans un émulateur, qui en est peut-être la cause : { $phrase }
    .repeated = réussite au second essai seulement, sans panne constatée de la machine ; au premier essai : { $phrase }
    .no-return = `{ $call }` n'a pas rendu la main : { $phrase }
    .unchecked = le code n'a pas pu être vérifié : { $phrase }
    .unfinished-because = ne s'est pas terminé : { $phrase }
    .unfinished = ne s'est pas terminé
    .deadlock = interblocage : tous les threads sont bloqués (cherchez un verrou pris deux fois, un réveil perdu ou une très longue attente)
    .cpu = temps de calcul dépassé (cherchez une boucle infinie ou du code très lent)
    .idle = délai dépassé pendant une attente (cherchez un interblocage ou une condition qui ne devient jamais vraie)
    .running = le code calcule encore à la limite de { $count } ms de temps de calcul (cherchez une boucle infinie ou du code très lent)
    .sleeping = le code attend au-delà de la limite de { $count } ms, avec un thread dans `thread::sleep` (cherchez une pause longue ou répétée, ou un `join` ou un verrou qui attend pendant ce temps)
    .waiting = le code attend encore à la limite de { $count } ms (cherchez un long délai, un événement qui n'arrive jamais ou un verrou pris deux fois)
    .printing = le code affiche du texte, et atteint la limite de { $count } ms de temps de calcul (afficher est lent : retirez les affichages, puis réessayez)
    .keeps-printing = le code affiche du texte sans arrêt jusqu'à la limite de { $count } ms de temps de calcul (afficher ne prend pas de temps dans cette vérification : cherchez une boucle infinie)
    .keeps-sleeping = le code enchaîne les pauses sur l'horloge simulée de tokio jusqu'à la limite de { $count } ms de temps de calcul (cherchez une boucle infinie autour de `sleep` ou de `yield_now`, ou un événement qui n'arrive jamais)
    .final-drop = les valeurs créées plus haut
    .total-time = les cas de cette vérification ont dépassé leur durée totale
    .own-timeout = a dépassé son propre `#[timeout]`
    .stack = débordement de pile (cherchez une récursion infinie ou très profonde)
    .disk = trop d'écritures sur le disque : la limite est de { $size } Mio, ou de { $count } fichiers et dossiers, sur { $depth } niveaux au plus
    .statics = ne peut pas démarrer : ses variables statiques ou locales aux threads dépassent la mémoire permise
    .reply = a envoyé à la moulinette une réponse invalide ou trop longue
    .early-exit = s'est arrêté avant la fin du test
    .exit = s'est arrêté avec le code { $status }
    .signal = a été tué par le signal { $signal }
    .stalled = a cessé de progresser
    .suspended = a été suspendu par un signal, sans reprise
    .cpu-used = a épuisé son temps de calcul
    .slow = a pris trop de temps
    .memory = a épuisé la mémoire
    .output = a affiché trop de texte
    .threads = a lancé trop de processus ou de threads
    .written = a trop écrit sur le disque
    .failed = le test a échoué
    .cargo = lance `cargo { $command }`, mais un test ne peut compiler et lancer que son propre paquet
    .test = le test { $phrase }
    .judge = le processus de cette vérification { $phrase }
    .process = le processus { $phrase }
    .program = le programme { $phrase }
    .tool = l'outil { $phrase }
    .refused = un thread n'a pas pu démarrer
    .thread-limit = { $phrase } : cet exercice permet { $count } threads à la fois, et { $size } Mio de mémoire, piles comprises
    .secret = ce test est secret : son message n'est pas affiché
    .no-program = le rendu n'a pas de programme `{ $name }`
    .large-output = la sortie est trop longue : une réponse fait au plus { $size } Mio
    .outside-tests = `cargo test` échoue, car du code extérieur aux tests ne compile pas : { $text }
    .none-compiles = aucune des autres vérifications ne compile avec le rendu
    .build = le rendu ne compile pas
    .optimised-build = le rendu ne compile pas sans les assertions de débogage
    .missing = l'exercice n'a pas été rendu
    .rejected = le rendu a été refusé ; voir les remarques
    .unimplemented = panique : un `unimplemented!()` reste à remplacer{ $text }
    .test-unwrap = `unwrap()` appelé sur `None`
    .test-unwrap-error = `unwrap()` appelé sur une erreur : { $text }
    .test-error = le test a rendu une erreur : { $text }
    .test-absent = le test ne fait pas partie de la crate compilée
    .test-module = le test appartient au module `{ $module }`, qui manque ou provient d'une macro
    .test-list = le programme de test ne peut pas lister ses tests : il { $phrase }
    .program-build = le programme `{ $name }` ne compile pas : { $text }
    .other-api = les vérifications ne compilent pas avec cette API
    .compiler = le compilateur n'a pas terminé : { $cause }
    .compiler-cause = il { $phrase }
    .manifest = Cargo.toml est invalide : { $text }
    .crate-cfg = un attribut `#![cfg]` de `{ $file }` retire toute la crate, avec ses tests ; du code pour une autre cible, ou sous une feature désactivée, ne peut pas être noté
    .proto = la moulinette génère du code à partir de la version du cours de ce fichier, absente de votre travail ; reprenez le fichier fourni
    .crate-version = `{ $package }` { $wanted } est demandé, mais la moulinette a { $version } ; si cargo compile votre code, écrivez la version "={ $version }" et adaptez le code
    .no-edition = aucune édition n'est indiquée, ce qui signifie Rust 2015 ; ajoutez `edition = "{ $edition }"`
    .not-loaded = ce fichier n'a pas été chargé : { $cause }
    .outside-file = la règle `{ $rule }` interdit un fichier hors du dossier de la crate ; déplacez le fichier, ou partagez-le sous forme de crate
    .build-script = les scripts de compilation ne sont pas exécutés ; retirez cette ligne et placez le code généré dans `src/`
    .no-workspace = le manifeste du workspace est introuvable, l'édition du cours a donc servi ; écrivez l'édition ici
    .crate-source = la moulinette prend `{ $package }` sur crates.io ; remplacez cette source par `version = "={ $version }"`
    .crate-features = la moulinette compile `{ $package }` { $version } sans { $phrase }
    .default-features = ses features par défaut ; écrivez `default-features = false`
    .named-features = les features { $names } ; retirez-les
    .crate-cycle = `{ $package }` dépend à son tour de cette crate ; supprimez le cycle
    .crate-folder = `{ $package }` n'a pas pu être lu dans un dossier du rendu
    .crate-excluded = la règle `excluded_crates` de cet exercice interdit `{ $package }` ; utilisez les crates de l'énoncé
    .crate-unavailable = `{ $package }` n'est pas disponible dans cet exercice
    .tolerance = { $value }, à { $tolerance } près
    .no-verdict = la vérification n'a pas donné de verdict
    .accepted = une réponse conforme à l'exigence
    .model-panic = la vérification n'a pas pu juger ces réponses, ce qui est un défaut de la vérification : { $text }
    .progress = une progression, puisqu'il n'y a aucune panne
    .no-progress = une implémentation qui ne progresse pas échoue à cette propriété.
    .one-leader = au plus un leader par terme
    .two-leaders = { $first } et { $second } sont tous deux leaders du terme { $term }
    .equal-logs = des logs égaux jusqu'à l'index { $index }, où tous deux ont le terme { $term }
    .first-replica = { $value }, comme sur le réplica lu en premier
    .elements = un résultat conforme aux éléments { $values }
    .winner = l'écriture qui l'a emporté lors d'une lecture précédente
    .received = une valeur écrite ici et parvenue à ce réplica
    .latest = la dernière écriture reçue par ce réplica
    .replaced = { $value }, qu'une écriture ultérieure a remplacé
    .present = une valeur, car ce réplica a reçu une écriture qu'aucun retrait n'annule
    .any-order = { $value }, quel que soit le thread qui commence
    .either = { $one } si le thread 1 commence, ou { $other } si le thread 2 commence
    .order = { $value } si le thread { $thread } commence
    .preempted = thread { $thread } : s'exécute, puis est interrompu{ $place_phrase }
    .waits = thread { $thread } : s'exécute, puis doit attendre{ $place_phrase }
    .ends = thread { $thread } : s'exécute jusqu'au bout
    .place = {" "}à { $place }
    .uncontrolled = l'ordre des threads ne peut pas être imposé, car une opération reste bloquée dans un appel système ou calcule longtemps
    .any-workload = la charge `{ $name }`
    .workload = la charge `{ $name }`, de taille { $size }
    .same-result = le même résultat que la référence à chaque répétition
    .later-result = le premier résultat est juste, mais un des suivants diffère
    .wrong-result = un code qui rend des résultats faux n'est pas mesuré.
    .coarse-clock = pas de mesure : l'horloge de cette machine est trop imprécise ; notez sur une autre machine
    .slow-setup = pas de mesure : les appels qui préparent l'entrée ont atteint la limite de temps CPU
    .still-clock = pas de mesure : l'horloge du processeur n'a pas avancé
    .too-quick = pas de mesure : l'opération est trop brève par rapport à la préparation de son entrée ; le budget devrait travailler davantage sur chaque entrée
    .illegal-instruction = { $count } (instruction illégale)
    .abort = { $count } (abandon)
    .killed = { $count } (arrêt forcé)
    .segmentation-fault = { $count } (erreur de segmentation)
    .forbidden-call = { $count } (appel système interdit)
    .payload = (la valeur de la panique n'est pas un texte)
    .missed-deadline = un cas a manqué une échéance en temps réel à chaque répétition, car la machine est chargée ou le code est très lent
    .no-races = les situations de compétition ne peuvent pas être vérifiées, car cette version de Rust en a manqué une connue à la construction du kit ; lancez `moulinette kit clean`, puis notez avec une version citée dans docs/checks.md
    .stale = le contre-exemple enregistré ne s'applique plus à cette vérification ; relancez la notation
    .omitted-lines = { $count } ligne(s) omise(s)
    .omitted-variant = { $count } caractères, variante { $variant }
    .omitted-characters = { $count } caractères
    .times = { $count } fois
    .must-return = Chaque appel doit rendre la main. Dans le contre-exemple : { $text }
    .several-results = Plusieurs résultats sont justes ici : le test ne rejette que les résultats faux ci-dessous.
    .client-call = client { $client }, de l'instant { $start } à { $end }
    .many-orders = un historique de { $count } opérations a trop d'ordres possibles pour être vérifié
    .some-order = un ordre des { $count } opérations qui explique chaque résultat
    .no-order = { $call } du client { $client } ne peut pas rendre { $result } : le plus long ordre valide mène à { $state }
    .linearizable = chaque opération prend effet à un instant entre son appel et son retour (linéarisabilité).
    .different-entries = { $left } a { $left_entry }, mais { $right } a { $right_entry }
    .commutative = la fusion est commutative : fusionner b dans a donne le même état que fusionner a dans b.
    .delivery-order = l'ordre de livraison est sans effet : fusionner b puis c revient à fusionner c puis b.
    .associative = la fusion est associative : merge(merge(a, b), c) est égal à merge(a, merge(b, c)).
    .idempotent = la fusion est idempotente : fusionner un état avec lui-même ne change rien.
    .delivered-twice = un état livré deux fois ne change rien la seconde fois.
    .old-state = fusionner un ancien état dans un état qui l'inclut déjà ne change rien.
    .same-answers = des réplicas qui ont reçu les mêmes écritures donnent les mêmes réponses.
    .same-winner = des réplicas qui ont reçu les mêmes écritures concurrentes retiennent la même.
    .observed-remove = un set contient une valeur si et seulement s'il en a reçu une insertion qu'aucun retrait n'a observée.
    .no-value = aucune valeur
    .last-read = dernière lecture : { $value }
    .read = lecture : { $value }
    .replica = réplica { $count }
    .copy = copie { $count }

## Terminal summary and explain

details-and-hints = Détails et indices : { $command }
also = Par ailleurs : { $text }
other-errors =
    { $count ->
        [one] { $count } autre erreur
       *[other] { $count } autres erreurs
    }
other-failures =
    { $count ->
        [one] { $count } autre échec
       *[other] { $count } autres échecs
    }
other-findings =
    { $count ->
        [one] { $count } autre remarque
       *[other] { $count } autres remarques
    }
other-undocumented = et { $count } de plus sans documentation ; `#![warn(missing_docs)]` les liste tous
earlier-steps = appels précédents : voir `explain`
earlier-steps-omitted = appels précédents omis
unwritten-heading = fonctions à écrire
stage-current = Étape { $number } sur { $total }. { $text }
stage-functions = Fonctions : { $names }
stage-tests = Tests : { $names }
stage-unfinished-functions = Fonctions à écrire : { $names }
weights-notice = Coefficients autres que 1 dans la moyenne : { $weights }
bonus-limit = La moyenne des exercices est de { $mean }, et la note globale est limitée à { $scale }
rounding-nearest = La note globale est arrondie au multiple de { $step } le plus proche
rounding-up = La note globale est arrondie au multiple de { $step } supérieur
rounding-down = La note globale est arrondie au multiple de { $step } inférieur
same-cause = Même cause : { $names }
one-check-in-full = Le détail d'une vérification : { $command }
run-public-test = À lancer dans votre crate : { $command }
finding-note = remarque : { $text }

## HTML

html-students = { $count ->
        [one] Nom
       *[other] Noms
    }
html-assignment = Devoir
html-upload = Dépôt
html-submitted = Remis le
html-time-unknown = date inconnue, compté comme remis à temps
html-hand-marks = Noté à la main
html-hand-awaited = pas encore noté ({ $points })
html-comments = Commentaires sur { $exercise }
note-panic = { $count ->
        [0] `{ $check }`
        [one] `{ $check }` et 1 autre vérification
       *[other] `{ $check }` et { $count } autres vérifications
    } : { $text }
html-code = Votre code
html-more-lines = Lignes non affichées : { $count }
html-result = Résultat
html-fix-first = À corriger d'abord
html-calls = Appels et résultats
diagram-title = Diagramme espace-temps
diagram-event = Événement
diagram-previous = Précédent
diagram-next = Suivant
diagram-start = Début
diagram-truncated = Les événements antérieurs sont omis
diagram-violation = Échec ici
diagram-crashed = panne
diagram-restarted = redémarrage
diagram-lost = perdu : { $message }
diagram-sends = { $from } envoie { $label } à { $to }
diagram-partition = partition : { $groups }
diagram-healed = fin de la partition
diagram-legend = Le temps s'écoule vers le bas. Les flèches sont des messages : × si perdus, en pointillé si encore en transit. Une case donne le nouvel état d'un nœud. ■ marque une panne, l'ambre une partition (une lettre par groupe) et le rouge l'étape en échec.
diagram-keys = Choisissez une ligne, ou avancez avec ↑ et ↓.
timeline-title = Chronologie des opérations concurrentes
timeline-client = client { $number }
timeline-impossible = impossible après les opérations numérotées
timeline-unknown = sans réponse ; peut prendre effet à tout instant ultérieur
timeline-legend = Le temps s'écoule vers le bas et chaque case va d'un appel à son retour. Les numéros donnent le plus long ordre qui explique les résultats, avec l'état après chaque opération. Une opération marquée × devrait suivre, mais son résultat y est impossible.
plot-submission = Votre code
plot-limit = Limite
plot-reference = Référence
plot-size = Taille de l'entrée
plot-time = temps CPU
plot-one-size = Coût d'une opération ({ $unit }) pour une entrée de taille { $size }.
plot-growth = Temps CPU d'une opération, en échelles logarithmiques. Seule la pente compte : la ligne en tirets est la plus forte croissance permise.

## Class page

class-title = Résultats de la classe
class-private = Réservé à l'équipe enseignante : cette page montre les résultats de tous les étudiants.
class-no-due-date = Le cours ne fixe pas d'échéance pour ce travail.
class-open-marking = Pour répondre aux questions et noter à la main, lancez `{ $command }`, puis ouvrez l'adresse affichée.
class-criteria = Critères
class-criteria-help = Les moyennes sont celles des rendus, avant tout plafond, pénalité ou ajustement. Elles ne comptent ni les étudiants en suspens, ni les points qui restent à donner à la main.
class-capped-share = Plafonnés par une vérification critique : { $share } des étudiants qui ont rendu un travail ({ $counts }).
class-criterion = Critère
class-share-of-points = Part des points
class-marks = Notes
class-attention = À examiner ({ $count })
class-suspects = Vérifications à revoir
class-failures = Échecs fréquents
class-uncounted = Vérifications qui ne comptent pas
class-concepts = Maîtrise des notions
class-uploads = Dépôts
class-mean = Moyenne
class-median = Médiane
class-of-automatic-part = { $label } (partie automatique)
class-students = Étudiants
class-passed = Validés
class-not-passed = Non validés
class-undecided = Indécis
class-awaiting = À noter à la main
class-excused = Dispensés
class-no-mark = Sans note
class-absent-with-zero = Absents, avec 0
class-unmatched = Dépôts non attribués
class-histogram = Étudiants par note. Les tirets marquent le seuil, { $mark }.
class-awaiting-note = En attendant la notation manuelle, un étudiant compte avec sa partie automatique, ramenée au maximum, ici comme dans chaque exercice.
class-student = Étudiant
class-days-late = Jours de retard
class-submitted-mean = Moyenne des rendus
class-capped-row = Part des rendus plafonnés
class-cell-awaiting = à noter à la main
class-cell-held = en suspens ({ $mark })
class-cell-held-unmarked = en suspens
class-cell-held-awaiting = en suspens, à noter à la main
class-cell-absent = absent
class-cell-ungraded = non noté
class-row-zero = absent, reçoit 0
class-cell-excused = dispense
class-row-adjusted = ajusté
class-row-unmatched = dépôt non attribué
class-table-help = Choisissez un en-tête pour trier, ou une case pour ouvrir le rapport.
class-key = Légende : { $entries }.
class-key-capped = plafonné par une vérification critique
class-filter = Filtrer
class-long-table = Ce tableau a { $count } lignes. Faites-le défiler pour les voir toutes.
class-percent = { $value } %
class-kind = Type
class-details = Détails
class-everybody = La classe
class-student-count = { $count ->
        [one] { $count } étudiant
       *[other] { $count } étudiants
    }
class-group =
    { $count ->
        [one] { $count } étudiant :
       *[other] { $count } étudiants :
    }
class-suspects-help = Les étudiants qui réussissent presque tout le reste y échouent anormalement souvent. Une telle vérification est peut-être difficile, ou exige ce que l'énoncé ne dit pas.
class-check = Vérification
class-strong-failing = Échecs des meilleurs
class-others-failing = Échecs des autres
class-examples = Exemples
class-concepts-help = Un étudiant maîtrise une notion si toutes les vérifications de cette notion réussissent dans les exercices qu'il a rendus.
class-code = Code
class-mastered-by = Maîtrisée par
class-failures-help = Les étudiants d'un groupe échouent exactement aux mêmes vérifications, ce qui signale souvent la même erreur.
class-with-failures = ({ $count } avec des échecs)
class-failed-checks = Non réussies :
class-no-group = Hors de tout groupe :
class-all-checks = { $count ->
        [one] la seule vérification
       *[other] les { $count } vérifications
    }
class-example = Exemple tiré du rendu de
class-uncounted-help = Ces vérifications ont été lancées, mais ne changent aucune note. Comparez les échecs à l'énoncé avant de faire compter une vérification.
class-reason = Motif : { $text }
class-failed-by =
    { $count ->
        [one] échec pour { $failed } sur { $count } étudiant
       *[other] échec pour { $failed } sur { $count } étudiants
    }
class-no-verdict = pas de verdict pour { $count } de plus
class-other-failures = Avec d'autres échecs :
class-uploads-help = Parmi plusieurs tentatives, celle qui compte est en gras.
class-id = Identifiant
class-team = Équipe
class-attempts = Tentatives
class-adjustments = Ajustements
similarity-title = Similarité
similarity-placeholder = Les rendus n'ont pas été comparés. Lancez `{ $command }` dans le dossier de la classe.
similarity-help = Un code similaire invite à lire les deux rendus, mais ne prouve pas une copie et ne change aucune note. Le code fourni, les tests publics, les commentaires, la mise en page et les noms sont ignorés.
similarity-compared = Comparaison de { $exercises }, le { $time }. Les dépôts ultérieurs n'y figurent pas. Réservé à l'équipe enseignante : ces pages montrent des solutions.
similarity-not-graded = Non comparés, car non notés :
similarity-too-expensive = Trop coûteux à comparer, à lire vous-même : { $exercise } de
similarity-identical = Sources identiques
similarity-no-identical = Aucune, hormis le code fourni.
similarity-copies = Exemplaires
similarity-authors = Auteurs
similarity-pairs = Paires les plus similaires
similarity-pairs-help = Jusqu'à { $count } par exercice, même si leur score est faible. Cherchez les paires qui se détachent. Si la dernière paire d'un exercice se détache encore, d'autres paires similaires manquent peut-être.
similarity-first = Premier
similarity-second = Second
similarity-passages = Passages
similarity-all-pairs = Toutes les paires
similarity-pair-title = Passages communs dans { $exercise }
similarity-shared = { $percent } % de ce code figure aussi de l'autre côté.
similarity-reference = Solution de référence
# The kind of a remark. English uses the words of `grades.csv`.
class-concern =
    { $kind ->
        [failed] incident
        [pending] en attente
        [conflict] conflit
        [unmatched] non attribué
        [held] en suspens
        [unsubmitted] brouillon
        [unread] non lu
        [undated] date inconnue
        [late] retard contesté
        [early] date trop ancienne
        [unverified] date non vérifiée
        [returned] après le rapport
        [identity] identité
        [starter] code de départ
        [awaiting] à noter
        [provisional] provisoire
        [uncompiled] compilation
        [refused] refusé
        [capped] plafonné
        [overdue] hors délai
        [empty] vide
        [decision] décision
        [attempts] tentatives
        [time] date
        [roster] liste
        [teacher] enseignant
        [withheld] masqué
        [ignored] ignoré
       *[other] { $kind }
    }
grades-heading =
    { $name ->
        [id] identifiant
        [name] nom
        [email] courriel
        [team] équipe
        [status] état
        [mark] note
        [mark_at_most] note au plus
        [letter] lettre
        [passed] validé
        [submitted_at] rendu le
        [days_late] jours de retard
        [attempt] tentative
        [attempts] tentatives
        [upload] dépôt
        [attention] à examiner
        [notes] remarques
        [automatic_part] partie automatique
        [total] moyenne
       *[other] { $name }
    }
grades-value =
    { $value ->
        [graded] noté
        [provisional] provisoire
        [empty] vide
        [excused] dispensé
        [not_due] à venir
        [held] en suspens
        [awaiting] à noter
        [pending] en attente
        [failed] incident
        [conflict] conflit
        [true] oui
        [false] non
       *[other] { $value }
    }

## Platform reports

details-too-long = Certains détails sont trop longs pour figurer ici.
github-result = résultat
github-missing = exercices non rendus
github-notes = remarques
github-summary = résumé
github-omitted = { $count ->
        [one] { $count } autre annotation de niveau `{ $level }` ne tient pas ici.
       *[other] { $count } autres annotations de niveau `{ $level }` ne tiennent pas ici.
    }
gradescope-not-final = La note ne compte que les points acquis et n'est pas définitive.
gradescope-regrade = La notation est incomplète : relancez-la avant de publier

## Replay

replay-offer = Pour rejouer ce cas sur votre code actuel :
replay-advice = Pour rejouer ce cas, avec vos affichages : { $command }
replay-nothing = le dernier rapport ne montre aucun résultat faux : il n'y a rien à rejouer
replay-own-test = l'échec vient de vos propres tests : `{ $command }` le montre, et `cargo test` les relance
replay-name-a-check = { replay-nothing } ; nommez une autre vérification avec `--check`
replay-offer-test = Pour rejouer ce cas sur votre code actuel (`--write-test` en fait un test Rust) :
replay-whole-check = Aucun contre-exemple n'est enregistré : toute la vérification a été relancée.
replay-without-seed = le relevé d'un étudiant ne contient pas la seed : la vérification reçoit d'autres entrées que lors de la notation
replay-omitted = (lignes précédentes omises : { $count })
replay-case-passes = ✓ Ce cas réussit maintenant. Lancez `{ $command }` pour les autres cas.
replay-passes = ✓ La vérification réussit.
replay-inconclusive = ? Le résultat est indécis.
replay-now-fails = ✗ La vérification échoue maintenant.
replay-still-fails = ✗ La vérification échoue toujours.
replay-rejected = ✗ Les sources actuelles ne peuvent pas être exécutées.
replay-did-not-recur = l'échec ne s'est pas reproduit, mais le code n'a pas changé : cherchez un résultat qui dépend du hasard, du temps ou d'un `static`, puis relancez la notation
replay-other-sources = Ces sources diffèrent de celles qui ont été notées.
replay-written =
    Test écrit dans { $path }
    À lancer dans votre crate : cargo test --test { $name }

## Progress

kit-started = compilation des vérifications et de leurs bibliothèques ({ $count } paquets, une fois par version du cours)
kit-adding-crates = compilation d'autres crates que les rendus peuvent utiliser
kit-damaged = `{ $file }` a changé depuis sa compilation ; nouvelle compilation
kit-queued = en attente de la compilation de ses vérifications
kit-progress = compilation des vérifications, paquet { $done } sur { $total }
kit-ready = compilation terminée
progress-count = { $done } sur { $total }
progress-seconds = { $whole },{ $tenths } s
waiting-slots = en attente d'autres moulinettes, qui occupent tous les processeurs de cette machine
waiting-lock = en attente d'une autre moulinette, qui détient `{ $path }`
waiting-lock-process = en attente d'une autre moulinette (processus { $pid }), qui détient `{ $path }`
waiting-lock-suspended = en attente d'une moulinette suspendue (processus { $pid }), qui détient `{ $path }` ; relancez-la avec `fg`, arrêtez-la, ou utilisez un autre --cache-dir
graded = noté
graded-from-cache = inchangé, repris du cache
phase-load = lecture
phase-policy = règles
phase-kit = préparation des vérifications
phase-build = compilation
phase-checks = vérifications
phase-budgets = budgets

## Watch

watch-started = Vérification de { $exercise }
watch-progress = { $done ->
    [0] Compilation
   *[other] Vérifications effectuées : { $done } sur { $total }
}
watch-fixed = corrigé
watch-broke = cassé
watch-failing = échoue
watch-stopped = Arrêt anticipé après plusieurs dépassements de délai. Vérifications non exécutées : { $count }. La commande `grade` les exécute toutes.
watch-skipped = non exécutée, car `watch` s'arrête après plusieurs dépassements de délai
watch-public = Tests publics réussis : { $passed } sur { $total }.
watch-replayed = Contre-exemples précédents qui réussissent : { $passed } sur { $total }.
watch-own-tests-running = Exécution de vos propres tests
watch-own-tests = Vos propres tests, non notés : { $passed ->
    [one] { $passed } test réussi
   *[other] { $passed } tests réussis
} sur { $total }.
watch-own-tests-first = Premier échec : { $name }
watch-own-tests-broken = Vos propres tests, non notés : { $file } ne compile pas.
watch-own-test-fails = Votre test échoue : { $name }
watch-extension-fails = Une extension n'est pas encore au point. Elle ne compte pas dans votre note.
watch-extensions-running = Vérification des extensions
watch-extensions = Extensions, non notées : { $passed ->
    [one] { $passed } vérification réussie
   *[other] { $passed } vérifications réussies
} sur { $total }.
watch-extensions-unwritten = Une partie de leur code reste à écrire : voyez l'énoncé.
watch-extensions-invitation = Pour aller plus loin, essayez les extensions de l'énoncé, non notées.
watch-extensions-key = Appuyez sur r pour voir un cas qu'elles traitent.
watch-extensions-command = Pour voir un cas qu'elles traitent : { $command }
watch-all-fixed = Échecs corrigés : { $count }.
watch-all-broke = Régressions : { $count }.
watch-cancelled = Annulé, car un fichier a changé.
watch-waiting = Enregistrez un exercice pour le vérifier. Ctrl-C pour quitter.
watch-keys = En attente.
watch-key-hint = indice
watch-key-replay = rejouer
watch-key-diagram = schéma
watch-replaying = Le cas est rejoué
watch-diagram = Schéma de { $check } : { $address }
watch-no-diagram = Il n'y a pas de schéma pour ces échecs.
watch-stage-finished = ✓ Les tests de l'étape { $number } réussissent.
watch-key-statement = énoncé
watch-key-next = suivant
watch-key-quit = quitter
watch-overview = Exercices terminés : { $done } sur { $total }
watch-pager = Ligne { $last } sur { $total }   ↑ ↓ défiler   Espace suite   Échap retour   q quitter
watch-finished = { $exercise } est terminé. Passez à l'exercice suivant.
watch-all-finished = Tout est terminé. Pour votre note, lancez : { $command }
watch-hint-pending = L'indice suivra dès la fin des vérifications.
watch-hint-errors = Corrigez d'abord les erreurs ci-dessus, en commençant par la première.
watch-hint-solved = Toutes les vérifications réussissent : il n'y a pas d'indice.
watch-hint-own-test = Ce test est le vôtre : le cours n'a pas d'indice. L'erreur peut venir du code ou du test.
watch-hint-none = Le cours n'a pas d'indice pour cet échec. Appuyez sur s pour l'énoncé.

## Statements, list and show

statement-requirements = Exigences
statement-stages = Ordre de travail
statement-extensions-counted = Les extensions comptent dans votre note.
statement-extensions-uncounted = Les extensions ne comptent pas dans votre note. Vous pouvez ne pas les écrire.
statement-uncounted = ne compte pas
statement-cap = Si une vérification critique ne réussit pas, l'exercice est plafonné : ses points sont ramenés sur { $cap } au lieu de { $scale }.
statement-by-hand = noté à la main
cap-row = Coefficient appliqué aux points si une vérification critique ne réussit pas
warning-row = Chaque avertissement du compilateur (au plus { $cap } en tout)
missing-docs-row = Chaque commentaire de documentation manquant (au plus { $cap } en tout)
policy-row = Chaque infraction aux règles (au plus { $cap } en tout)
compile-error-row = Erreurs de compilation (une fois ; une fonction fautive compte comme `todo!()`)
cap-invariants = Si l'un de ces invariants est violé, le travail est plafonné, et ses points sont ramenés sur { $cap } au lieu de { $scale } :
uncapped-invariants = Ces invariants doivent être respectés, mais ne plafonnent pas la note :
cap-core = Les opérations de base doivent exister et progresser, sinon le travail est aussi plafonné : { $operations }.
cap-side = Toute autre fonction peut être absente ou inachevée. Une telle fonction ne coûte que les vérifications qui en ont besoin, tant que le reste de votre code ne l'appelle pas. La fonction ne plafonne le travail que si ses effets violent un invariant.
exercise-candidates = `{ $name }` ne suffit pas à désigner un exercice ; donnez l'un de ces identifiants :
exercise-is-no-folder = le dossier `{ $name }` n'existe pas ; donnez d'abord le dossier du travail, comme dans `{ $command }`
exercise-before-work = donnez le travail avant l'exercice, comme dans `{ $command }`
exercise-not-named = nommez l'un des exercices de `{ $command }`, ou passez `--assignment`
exercise-not-in-handout = cette archive du cours n'a pas d'exercice { $names } ; elle contient { $known }
exercise-not-in-course = le cours n'a pas d'exercice { $names } ; il contient { $known }
exercise-not-built-in = { exercise-not-in-course }. Pour votre propre cours, passez `--course`
exercise-not-in-card = le relevé ne contient pas { $name } ; notez d'abord cet exercice, ou donnez un autre relevé
exercise-not-assigned = { $id } ne fait pas partie du devoir `{ $name }` ; voyez `{ $command }`
exercise-has-other-folder =
    `{ $path }` est le dossier de { $own }, et non de { $id }
    Donnez d'abord le dossier qui contient les exercices, comme dans `{ $command }`. Si ce dossier contient bien { $id }, utilisez `-e { $id }`.
assignment-unknown = le devoir `{ $name }` n'existe pas ; le cours contient { $known }
assignment-undefined = le devoir `{ $name }` n'existe pas ; `{ $file }` n'en définit aucun
assignment-not-in-handout = cette archive du cours ne contient pas { $id }, du devoir `{ $name }` ; téléchargez l'archive de ce devoir
submission-not-found = le fichier ou dossier `{ $path }` n'existe pas ; donnez le dossier, l'archive ou le fichier Rust qui contient le travail
submission-is-one-file = `{ $path }` est un seul fichier, donc un seul exercice ; ne nommez que cet exercice, comme dans `{ $command }`, ou donnez un dossier
submission-is-no-folder = `{ $path }` n'est pas un dossier ; donnez le dossier dans lequel vous modifiez les exercices
submission-is-empty = impossible de noter `{ $path }` : { $reason }
submission-needs-name = Pour noter une crate seule, nommez son exercice avec `--exercise`.
submission-lacks-selection = aucun des exercices choisis ne s'y trouve
list-title = Titre
list-checks = Vérif.
list-summary = Résumé
assignment = devoir { $name } : { $exercises }
assignment-release = publication { $date }
assignment-due = échéance { $date }
deadline = Le travail est à rendre le { $date }
deadline-of-assignment = `{ $name }` est à rendre le { $date }
deadline-in-moodle = `{ $name }` est à rendre à la date qu'indique Moodle
deadline-grace =
    Un retard de { $minutes ->
        [one] { $minutes } minute
       *[other] { $minutes } minutes
    } est toléré
late-rule-none = Un retard ne coûte rien
late-rule-refused = Un travail en retard vaut 0
late-rule-percent = Un travail en retard perd { $percent } % de sa note par jour entamé
late-rule-points = Un travail en retard perd { $points } sur { $scale } par jour entamé, { $place }
late-rule-floor = { $loss }, et garde au moins { $floor } % de sa note
late-rule-exercise = dans chaque exercice
late-rule-mark = sur la note globale
late-rule-then-zero = { $loss }, mais vaut 0 à partir du { $day }e jour de retard
late-rule-zero = Un travail vaut 0 à partir du { $day }e jour de retard
needs-another-handout = nécessite une autre archive du cours
none = aucune
allowed-crates = Crates autorisées : { $crates }.
permissions = Dérogations à `moulinette show --policy` : { $modules }.
checks-heading = Vérifications
checks-on-request = Liste des vérifications : { $command }
checks-without-requirement = Autres vérifications
hidden-corners = Les vérifications cachées essaient aussi des entrées inhabituelles que cet énoncé permet, comme des valeurs limites, de grandes tailles et des appels répétés.
ignored-tests = Les tests marqués `#[ignore]` sont notés aussi. Lancez-les avec `cargo test -- --include-ignored`.
public-cases = Votre programme est lancé sur les entrées de `cases/`. Il doit afficher la sortie attendue et se terminer avec le code attendu.
cases-tolerance = Sauf indication contraire d'un cas, un nombre de la sortie peut s'écarter de { $tolerance } du nombre attendu.
assigned-tests = Le devoir { $name } ne compte que ces tests : { $tests }.
skipped-tests = `cargo test` lance ces tests, mais ils ne sont pas notés :
secret-tests =
    { $count ->
        [one] La note officielle compte aussi { $count } test secret, que vous ne pouvez ni lire ni lancer.
       *[other] La note officielle compte aussi { $count } tests secrets, que vous ne pouvez ni lire ni lancer.
    }
lint-rule-clippy = `cargo clippy` ne doit rien signaler avec ces lints : { $names }.
lint-rule-rustfmt = Le code doit être mis en forme comme par `cargo fmt`.
lint-rule-forbid = N'utilisez pas { $names }.
lint-rule-except = Exceptions : { $names }.
lint-rule-functions = Cela ne vaut que pour { $names }, y compris les fonctions auxiliaires que vous ajoutez.
lint-rule-starter = Par exception, cette règle s'applique aussi au code de départ.
lint-rule-suppress = Vous pouvez désactiver cette règle avec un attribut.
lint-rules = Ces règles s'appliquent au code que vous écrivez, même là où un attribut les désactive. Les remarques sur le code de départ ne coûtent rien, et un code de départ inchangé ne rapporte rien.
lint-deduction = { $points } de moins par remarque
lint-help = aide : { $text }
lint-findings =
    { $count ->
        [one] { $count } remarque
       *[other] { $count } remarques
    }
checks-by-requirement = Vérifications par exigence

## Init

init-wrote =
    { $count ->
        [one] { $count } fichier écrit pour { $exercises } dans `{ $dir }`
       *[other] { $count } fichiers écrits pour { $exercises } dans `{ $dir }`
    }
init-kept =
    { $count ->
        [one] { $count } fichier existant conservé
       *[other] { $count } fichiers existants conservés
    }
init-updated = `{ $path }` mis à jour
init-assignment = la CI note désormais le devoir `{ $name }` ; ajoutez `{ $path }` à votre prochain commit
ci-later-assignment = le dépôt contient des exercices de `{ $name }` ; ce devoir est donc noté à la place de `{ $stored }`
init-ci-needs-url = `--ci` demande `--handout-url URL`, l'adresse où l'équipe enseignante publie l'archive du cours
init-failed = impossible d'écrire le dépôt : { $reason }
init-unseen-workflows = les workflows ne seront pas lancés, car GitHub et GitLab ne regardent qu'à la racine du dépôt, `{ $root }` ; faites du nouveau dossier un dépôt à part, ou déplacez les workflows à cette racine et adaptez leurs chemins
init-renamed = { $exercise } se trouve déjà dans `{ $folder }` ; son code de départ n'a donc pas été écrit
init-add-to-list = ajoutez { $entry } à la liste `{ $list }` de `Cargo.toml`
init-add-lines = impossible de modifier `{ $path }` ; ajoutez-y les lignes `{ $lines }`
init-lacks = `{ $path }` est conservé, mais il y manque `{ $text }` ; modifiez-le, ou déplacez-le et relancez la même commande
init-extended = les nouveaux tests du cours ont été ajoutés à `{ $path }`
init-doctests = Exemples notés, que `cargo test` exécute. La notation utilise sa propre copie.
init-removed = `{ $path }` supprimé, car il ne fait plus partie du cours
init-edited = le cours a changé `{ $path }`, que vous avez modifié ; votre version est conservée, et la nouvelle est `{ $copy }`
init-differs = `{ $path }` est conservé, mais diffère de la version du cours, `{ $copy }` ; si vous ne l'avez jamais modifié, supprimez-le et relancez la même commande
init-obsolete = `{ $path }` ne fait plus partie du cours ; supprimez-le, sauf si votre travail en a besoin
init-later = { $exercise } contient déjà les tests de `{ $assignment }` et reste donc inchangé ; pour le mettre à jour, donnez à cette commande le dernier devoir avec `--assignment`
init-separate =
    { $count ->
        [one] `{ $first }` est un workspace cargo à part ; lancez `cargo test` dans son dossier
       *[other] { $count } crates, dont `{ $first }`, sont des workspaces cargo à part ; lancez `cargo test` dans leurs dossiers
    }
init-next =
    ensuite : `{ $watch }` note à chaque enregistrement et indique l'étape suivante
    `cargo test` dans une crate lance ses tests publics, et `{ $command }` donne la note
work-in-handout = vous avez modifié `{ $file }`, que la prochaine archive du cours écraserait ; sortez le dossier `{ $folder }` de l'archive, et travaillez-y ensuite
handout-all-checks = tests publics, vérifications cachées et budgets
handout-public-checks = tests publics, avec une note
extension-not-graded = Extension, non notée. Supprimez cette ligne pour lancer le test.

# The prose in repository/templates/. `init` replaces each English phrase by its translation, so a
# translation must be valid at that place in the script.
template-phrases =
    .workflow = Note chaque push. Le devoir et le seuil se règlent dans
    .feedback = La pull request de commentaires d'une classe reste ouverte, et chaque push serait noté deux fois.
    .namespaces = Activer les espaces de noms pour le bac à sable
    .no-namespaces = La notation continue sans espaces de noms.
    .look-up = Identifier l'archive du cours
    .install = Installer l'archive du cours
    .save = Enregistrée ici, car actions/cache ne garde rien quand une note basse fait échouer le job.
    .loopback = Retirez --allow-host-loopback si le runner n'est pas jetable.
    .grade = name: Noter
    .publish = Publier le résumé
    .quota = L'envoi échoue quand le quota de stockage est épuisé, ce qui ne dit rien du travail.
    .failed = La notation a échoué, il n'y a donc pas de note. Consultez le log.
    .grade-script = Note ce dépôt avec l'archive obtenue par install.sh et écrit les rapports dans
    .arguments = Les arguments sont transmis à
    .first-run = La première exécution n'a pas de relevé de référence, et se contente d'en écrire un.
    .no-baseline = note : faute de relevé de référence, cette exécution écrit
    .useless-baseline = Un relevé sans note ou sans vérification réussie ne peut pas servir de référence.
    .baseline-file = Le fichier de `--baseline`, si settings.sh utilise cette option.
    .new-handout = Une nouvelle archive du cours repart d'un nouveau relevé.
    .regression = Une exécution avec une régression laisse le fichier inchangé.
    .regression-option = Pour échouer aussi en cas de régression, ajoutez
    .kept-file = La CI conserve ce fichier d'une exécution à l'autre.
    .later = Un devoir plus récent prend le relais dès que vous copiez l'un de ses nouveaux exercices dans ce dépôt.
    .install-script = Télécharge, vérifie et extrait l'archive du cours, puis installe le compilateur requis.
    .beside = Sans adresse, copie l'archive du cours qui se trouve à côté de ce dépôt.
    .shared-folder = Un dossier partagé avec Windows ou macOS est lent, et peut perdre les droits des fichiers.
    .checksum-option = afficher seulement l'empreinte attendue, qui sert de clé de cache
    .configured-option = réussir même en l'absence d'archive
    .error = erreur : $1 ; vérifiez .moulinette/settings.sh ou contactez l'équipe enseignante
    .download = impossible de télécharger
    .no-url = HANDOUT_URL n'est pas défini, et $beside est introuvable
    .set-url = Pour installer moulinette, extrayez l'archive du cours à côté de ce dépôt et reconstruisez le conteneur.
    .invalid-checksum = empreinte invalide (l'adresse demande-t-elle de se connecter ?)
    .wrong-checksum = l'archive téléchargée ne correspond pas à l'empreinte
    .unpinned = l'empreinte publiée ne figure pas dans
    .architecture = cette archive ne fonctionne pas sur
    .emulation = Pour émuler x86-64 dans le conteneur de développement, ajoutez --platform=linux/amd64 après FROM dans son Dockerfile.
    .installed = installé : $handout
    .settings = Réglages de install.sh et grade.sh. `init` modifie ceux qu'il reçoit en option.
    .url = L'adresse de l'archive du cours. {"{arch}"} y représente le résultat de
    .checksum = Les empreintes acceptées, une par architecture. Par défaut, celle publiée à la même adresse suivie de
    .assignment = Le devoir que la CI note. Par défaut, tous les exercices publiés de l'archive.
    .options = Autres options de

## Stored messages

# `msg!` stores these IDs and variables in scorecards. Variables are text, and select no plurals.
note-advisory = cette note est indicative. La note officielle utilise la seed et les poids de l'équipe enseignante pour les vérifications cachées.
note-advisory-public = cette note est indicative. Seule celle de l'équipe enseignante fait foi.
note-unpublished = cette archive du cours ne contient pas { $exercises } ; pour noter ce travail, téléchargez l'archive de son devoir
note-public-only = cette note ne couvre que les tests publics. La note officielle compte aussi les vérifications cachées et les budgets.
note-secret-tests = cette note ne compte pas les tests secrets de { $exercises }. La note officielle les compte.
note-practice = ce rapport porte sur des extensions : ses points ne comptent pas
note-unreleased = exercices omis car pas encore publiés : { $exercises }
note-unreleased-tests = tests omis car pas encore publiés : ceux de { $assignments }
note-completed = { $exercise } : le rendu a été complété par le code de départ. Fichiers du rendu : { $uploaded }. Fichiers de départ : { $starter }
note-single-exercise = seul { $exercise } compte dans cette note, car son dossier a été indiqué ; notez le dossier parent pour tous les exercices
note-no-exercise = aucun exercice dans le rendu : placez chaque exercice dans un dossier à son nom, par exemple `{ $example }/src/`
note-other-exercises = le rendu contient { $found }, mais aucun des exercices à noter, comme { $example } ; vérifiez qu'il correspond à ce devoir
note-unassigned-code = ce code n'a pas été noté, car aucun dossier ne nomme son exercice : { $files } ; placez chaque exercice dans un dossier à son nom, par exemple `{ $example }/src/`
note-other-package = { $exercise } : dossier noté : `{ $folder }`, mais son Cargo.toml nomme { $other } ; s'il contient cet exercice, renommez le dossier
note-other-crate = { $id } : le code de `{ $folder }` n'a pas été noté, car son paquet ou son fichier porte le nom de { $other } ; s'il s'agit du travail sur { $id }, placez-le dans un dossier nommé `{ $id }`
note-set-aside = { $id } : le code de { $folders } n'a pas été noté, car son nom est celui d'une solution publiée ou d'un exemple ; s'il s'agit du travail, déplacez-le dans `{ $folder }`
note-published-copy = { $id } : le code de { $folders } est ignoré, car son nom est celui d'une solution publiée ou d'un exemple
note-work-beside-starter = { $id } : le dossier retenu ne contient que le code de départ, mais { $folders } contient un autre code ; s'il s'agit du travail, mettez-le à la place du code de départ
note-chosen-folder = { $exercise } : dossier noté : `{ $folder }` ; ignoré : { $others }
note-renamed-folder = { $exercise } : dossier noté : `{ $folder }`
note-unreadable = impossible de lire `{ $folder }` : { $reason }
archive-unsupported = quel que soit son nom, ce n'est pas une archive .zip, .7z, .tar, .tar.gz ou .tar.xz ; rendez une telle archive, ou un dossier
archive-other-format = le format { $format } n'est pas pris en charge ; rendez une archive .zip, .7z, .tar, .tar.gz ou .tar.xz, ou un dossier
archive-other-method = sa méthode de compression n'est pas prise en charge ; créez une archive .zip avec la méthode par défaut, Deflate
archive-memory = son extraction dépasse la limite de { $mib } Mio de mémoire ; créez-la de nouveau, avec la compression par défaut
archive-damaged = l'archive est endommagée ou chiffrée ; créez-la de nouveau, sans mot de passe
archive-over-limit = avec `{ $file }`, le dépôt dépasse la limite de { $limit } ; retirez les fichiers qui ne sont pas du code source
archive-limit-files = { $count } fichiers
archive-limit-entries = { $count } entrées
archive-limit-read = { $gib } Gio à lire
archive-limit-bytes = { $mib } Mio
note-bad-archive = impossible d'extraire `{ $archive }` : { $reason }
note-search-limit = `{ $folder }` n'a pas été parcouru, car la recherche s'arrête à une profondeur de { $depth } dossiers ou archives, et après { $folders } dossiers
note-many-archives = seules les { $limit } premières archives ont été ouvertes
note-skipped-entries = les liens, fichiers spéciaux et chemins invalides de `{ $archive }` ont été ignorés ({ $count } en tout)
note-interim = ce rapport est intermédiaire, et sa note n'est pas votre note finale : les tests secrets, les notes manuelles et les ajustements n'y figurent pas, ni les lints d'un exercice qui a des tests secrets
note-several-versions = le dépôt contient plusieurs versions du travail, et rien n'indique laquelle est la dernière ; ce rapport porte sur `{ $version }`, mais vous risquez de rester sans note tant que vous n'aurez pas déposé une seule version ou que votre enseignant n'en aura pas choisi une
note-not-accepted = votre dernier dépôt est arrivé après l'envoi des premiers rapports définitifs, et ne compte donc que si votre enseignant l'accepte
note-moodle-penalty = si Moodle considère que votre travail est en retard, il retire sa propre pénalité de cette note ; seul le carnet de notes de Moodle donne votre note après cette pénalité
note-no-files = le dépôt ne contient aucun fichier
note-upload-too-large = les fichiers n'ont pas été lus, car ils dépassent { $limit } Mio
note-invalid-file-name = les fichiers n'ont pas été lus, car le nom de l'un d'eux ne peut pas être enregistré
upload-not-graded = Votre dépôt du { $time } n'a pas été noté
upload-unreadable = Ses fichiers n'ont pas pu être lus : { $reason }. Déposez à nouveau votre travail.
upload-grader-failed = La moulinette a échoué, et ce n'est pas de votre faute. Elle va réessayer, et votre enseignant peut en voir la cause.
upload-without-group = Vous n'êtes dans aucun groupe, ou dans plusieurs : Moodle ne dit donc pas à qui est ce travail. Demandez à votre enseignant de vous placer dans un seul groupe, puis déposez à nouveau votre travail.
reason-teachers-grade = Un enseignant a saisi cette note dans Moodle.
reason-withheld = seules les vérifications cachées rapportent des points, et leurs résultats sont masqués
reason-set-aside = le travail est peut-être dans du code qui n'a pas été noté ({ $problem })
reason-deadline = le temps imparti à la notation est écoulé ; augmentez `--deadline` ou notez moins d'exercices
reason-deadline-after-test = le temps imparti à la notation est écoulé, et le code se bloque : `{ $check }` ne s'est pas terminé ; supprimez la boucle infinie ou l'interblocage, ou augmentez `--deadline`
reason-deadline-after-call = le temps imparti à la notation est écoulé, et le code se bloque : `{ $call }` n'a pas rendu la main dans `{ $check }` ; supprimez la boucle infinie ou l'interblocage, ou augmentez `--deadline`
reason-no-loopback = cette machine ne peut pas créer de réseau local privé ; activez les espaces de noms utilisateur, ou passez `--allow-host-loopback` dans un conteneur jetable
reason-strict-memory = cette machine ne peut pas limiter la mémoire totale de processus fils ou de nombreux threads, comme l'exige `--sandbox strict` ; fournissez un groupe de contrôle modifiable, ou utilisez `--sandbox auto`
reason-strict-signals = cette machine ne peut pas confiner les signaux de processus fils, comme l'exige `--sandbox strict` ; notez en tant que root ou sous Linux 6.12, ou utilisez `--sandbox auto`
reason-no-tool = { $tool } n'est pas installé pour le compilateur `{ $rustc }` ; lancez `{ $command }`, ou installez le paquet de votre distribution
lint-forbidden = `{ $name }` est interdit ici
lint-unformatted = ce code n'est pas mis en forme comme par `cargo fmt`
lint-unformattable = rustfmt ne peut pas mettre ce code en forme : { $reason }
lint-unread-crate = les lints ne lisent pas votre crate `{ $name }` ; déplacez son code dans l'exercice
lint-no-progress = cela comptera dès que votre code réussira un test auquel le code de départ échoue
lint-untouched = il n'y a pas encore de code écrit par vous à vérifier
lint-replaced-function = ceci comptera quand `{ $name }` compilera
docs-of-crate = la crate n'est pas documentée : commencez le fichier par un commentaire `//!` qui dit à quoi elle sert
docs-of-item = cet élément n'est pas documenté : écrivez au-dessus un commentaire `///` qui dit à quoi il sert ({ $text })
remedy-dead-code = ce code ne sert pas ; utilisez-le, rendez-le public si l'énoncé le demande, ou supprimez-le si aucun test n'en a besoin
remedy-deprecated = cet élément est obsolète ; utilisez le remplacement proposé
remedy-unreachable-code = ce code n'est jamais atteint ; supprimez-le, ou corrigez ce qui le précède
remedy-unreachable-pattern = supprimez cette branche, ou placez-la avant celle qui la couvre
remedy-unused-assignment = supprimez l'affectation, ou lisez la valeur
remedy-unused-import = supprimez cet import inutile
remedy-unused-mut = supprimez `mut`
remedy-unused-variable = vérifiez si votre code devrait utiliser la valeur de cette variable
remedy-warning = corrigez cet avertissement
remedy-lint = voyez la documentation du lint `{ $name }`
unused-future = cet appel ne fait rien sans `.await` ({ $text })
unused-result = cet appel peut échouer : traitez l'erreur, ou propagez-la avec `?` ({ $text })
unused-value = cette valeur est perdue : utilisez-la ({ $text })
sandbox-off = noté sans bac à sable : le rendu avait les mêmes droits que la moulinette
sandbox-host-loopback = noté avec `--allow-host-loopback` : les exercices en réseau avaient accès à celui de la machine ; { $incomplete }
sandbox-emulated = noté dans un émulateur, lent et peu isolé ; une vérification qui y est trop lente reste indécise
sandbox-incomplete = le bac à sable était incomplet : { $layers }
files-ambiguous = plusieurs dossiers peuvent être { $exercise } : { $folders } ; n'en rendez qu'un, ou placez le bon à la racine sous le nom `{ $exercise }`
files-linked-folder = le dossier de l'exercice est un lien symbolique ; rendez le dossier lui-même
files-linked-file = c'est un lien vers un fichier extérieur à l'exercice ; rendez le fichier lui-même
files-special-file = ce n'est pas un fichier ordinaire
files-large-file = il dépasse { $kib } Kio
files-large-exercise = l'exercice dépasse { $files } fichiers ou { $kib } Kio ; retirez les fichiers inutiles
files-lfs-pointer = ce n'est qu'un pointeur vers un fichier de Git LFS, que la moulinette ne récupère pas ; ajoutez le fichier lui-même au commit ou au rendu
files-encoding = la ligne { $line } n'est pas en UTF-8 ; enregistrez le fichier en UTF-8
file-phrases =
    .linked-file = { files-linked-file }
    .special-file = { files-special-file }
    .large-file = { files-large-file }
    .large-exercise = { files-large-exercise }
    .lfs-pointer = { files-lfs-pointer }
    .encoding = { files-encoding }
    .no-exercise = { note-no-exercise }
files-build-script = les scripts de compilation ne sont pas exécutés ; placez dans `src/` le code ou les valeurs que celui-ci génère
files-unreadable-manifest = impossible de lire le manifeste : { $reason }
files-unreadable-entry = impossible de lire le fichier d'entrée : { $reason }
files-no-entry = le fichier d'entrée `{ $entry }` manque (trouvé : { $found }) ; placez-y les éléments publics de l'exercice
files-no-source = aucun fichier Rust dans le dossier de l'exercice ou son `src/`
files-misplaced-crate = `{ $entry }` a été noté, mais pas `{ $path }` ; si le travail est dans `{ $folder }`, déplacez le contenu de ce dossier vers `src`
files-misplaced-entry = `{ $entry }` a été noté, mais pas `{ $path }` ; si le travail est dans `{ $path }`, déplacez-le vers `{ $entry }`
files-broken-program = le programme `{ $program }` ne compile pas : { $error }
files-renamed-entry = ce fichier a servi de racine de la crate à la place de `{ $entry }`
files-no-earlier-crate = cet exercice s'appuie sur votre crate `{ $name }`, qui est absente, illisible ou présente plusieurs fois. Son code de départ a été utilisé. Rendez les deux crates
files-undeclared-entry = ce fichier est la racine de la crate, à la place de `{ $entry }` ; si votre travail est dans cet autre fichier, ajoutez ici `pub mod { $module };`
files-ambiguous-program = `{ $name }` peut être votre version de `{ $path }`, ou un autre programme ; rendez la crate entière avec son `Cargo.toml`
files-ambiguous-file = `{ $name }` peut être l'un de ces fichiers : { $paths } ; rendez-le dans ses dossiers
files-repeated-file = `{ $name }` et `{ $other }` diffèrent, et seraient tous deux `{ $path }` ; n'en rendez qu'un
files-no-known-file = le code de départ n'a aucun fichier nommé comme { $names } ; donnez à chaque fichier le nom et le dossier de celui qu'il remplace : { $paths }
files-extra-crate = le cours ne propose pas la crate `{ $name }`. Le code qui en a besoin ne rapporte des points que si votre enseignant l'autorise
files-repeated-crate = plusieurs de vos crates s'appellent `{ $name }`, donc aucune n'a été lue ; donnez un nom distinct à chaque paquet
files-invalid-lockfile = ce fichier est invalide ou illisible, donc ses versions ont été ignorées ; supprimez-le, puis lancez `cargo check` pour le recréer
files-missing-folder = `{ $package }` vient d'un dossier extérieur au rendu ou illisible
files-other-source = la moulinette ne peut pas obtenir `{ $package }` de la source demandée
files-excluded-crate = cet exercice exclut `{ $package }`, même dans une crate partagée
files-other-edition = le cours n'est pas écrit pour l'édition { $package }
files-other-platform = ce code dépend du système ou du processeur, et la moulinette tourne sous Linux
files-later-rust = cette fonctionnalité est instable dans la version de Rust de la moulinette
files-unchanged-starter = ce code est encore celui qui était fourni
compile-replaced-function = `{ $name }` ne compile pas, et a été notée comme `todo!()`
compile-removed-item = `{ $name }` ne compile pas, et le travail a été noté sans cet élément
compile-removed-import = cet import ne compile pas, et a été retiré
compile-remaining-error = aucune vérification n'a été lancée, car la moulinette n'a pas pu écarter le code de cette erreur
signature-differs = vous avez écrit `{ $actual }`, mais le cours déclare `{ $required }`
files-unknown-file = `{ $name }` n'a pas été noté : le code de départ n'a pas ce fichier, et aucun module ne le déclare
signature-own-type = `{ $item }` donne aux tests `{ $found }` au lieu de `{ $expected }`, si bien que votre propre type décide de leurs comparaisons ; gardez la signature que donne le cours
policy-other-line = { $finding } (voir aussi ligne { $lines })
policy-other-lines = { $finding } (voir aussi lignes { $lines })
policy-unsafe = { $subject } : le code unsafe est interdit dans ce cours ; utilisez des index, `Arc`, `Cell` ou des types atomiques
policy-unsafe-attribute = un attribut `unsafe`
policy-unsafe-macro = `{ $word }` dans une macro exportée
policy-inclusion = { $subject } : seuls les fichiers de l'exercice peuvent être inclus ; déplacez le fichier dans son dossier
policy-outside-file = la crate inclut un fichier extérieur à son dossier
policy-macro = { $subject } : les vérifications demandent une bibliothèque ordinaire ; retirez cette ligne et écrivez vos macros avec `macro_rules!`
policy-processes = { $subject } : cet exercice ne permet ni de terminer le processus ni d'en lancer un autre ; rendez une erreur
policy-files = { $subject } : cet exercice n'utilise pas de fichiers ; gardez l'état en mémoire
policy-network = { $subject } : les vérifications s'exécutent sans réseau ; transmettez les messages par valeur ou par des canaux
policy-panic-hook = { $subject } : les vérifications ont besoin du gestionnaire de panique ; rendez une erreur ou utilisez `catch_unwind`
