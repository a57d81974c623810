"""Marks a French class in an English Chromium. Run by `.ci/browser`."""

import re
import shutil
from pathlib import Path

from playwright.sync_api import Page, expect

import mark_example as example
import mark_scale

LOCALE = Path(__file__).parents[2] / "grader/model/src/locale"

READ_WORDING = """() => {
    const copy = document.documentElement.cloneNode(true);
    for (const element of copy.querySelectorAll("noscript, .line code, .prose, pre")) element.remove();

    const names = ["title", "aria-label", "placeholder"];
    const attributes = [...copy.querySelectorAll("*")].flatMap((it) => names.map((name) => it.getAttribute(name)));
    return [copy.textContent, ...attributes].join("\\n");
}"""


def list_english_phrases() -> set[str]:
    """Returns the runs of several words in the page's English messages."""
    texts = re.findall(r"^(?:[\w-]+ =| +\.\w+ =| +\*?\[\w+\]) (.+)", (LOCALE / "mark.en.ftl").read_text(), re.M)
    parts = [part.strip() for text in texts for part in re.split(r"\{.*?\}|`.*?`", text)]
    return {part for part in parts if re.search(r"[a-z]{2} [a-z]{2}", part)}


class French(mark_scale.OutOfTwentyTest):
    def setUp(self) -> None:
        super().setUp()
        example.moulinette("rescore", self.folder, "--lang", "fr", "--apply")

    def assert_french(self, page: Page) -> None:
        expect(page.locator("html")).to_have_attribute("lang", "fr")
        wording = page.evaluate(READ_WORDING)
        self.assertEqual([phrase for phrase in list_english_phrases() if phrase in wording], [])
        self.assertNotRegex(wording, r"marking-|undefined|\{\$")

    def test_page_and_dialogs_are_in_french(self) -> None:
        page = self.open(self.serve())
        expect(page.locator("#next-unmarked")).to_have_text("Prochain à noter n")
        expect(page.locator("#results h3")).to_have_text("Résultats automatiques")
        expect(page.locator("#results")).to_contain_text("9,33 sur 14 points")
        expect(page.locator(".left-out")).to_contain_text("ce n'est pas du texte en UTF-8")

        page.keyboard.type("p7,5\nt1")
        expect(self.scores(page)).to_have_text(["7,5", "7"])
        expect(page.locator(".worth").first).to_have_text("Dans le rapport, ramené à 1,5 sur 4 points.")
        expect(page.locator("#progress-text")).to_have_text("1 noté sur 4")
        expect(page.locator("#saving")).to_have_text("Tout est enregistré")

        page.locator(".line", has_text="unwrap()").first.click()
        self.assert_french(page)
        self.screenshot(page, "french")
        self.press(page, "Escape")

        page.locator("button.change").first.click()
        page.keyboard.type("2,5\n")
        expect(page.locator("#effects li")).to_have_text(["Ada Example7 → 7,5"])
        expect(page.locator("#submit-deduction")).to_have_text("Modifier pour 1 étudiant")
        self.screenshot(page, "french-deduction")
        page.click("#cancel-deduction")

        self.press(page, "?")
        expect(page.locator("#keys")).to_contain_text("Saisir les points")
        self.assert_french(page)
        self.screenshot(page, "french-keys")

    def test_messages_of_the_server_are_in_french(self) -> None:
        damaged = self.folder / "marks/lee/students/ada.jsonl"
        damaged.parent.mkdir(parents=True)
        damaged.write_text("{}\n")
        server = self.serve()
        page = self.open(server)
        expect(page.locator(".problem")).to_contain_text("est endommagée")

        self.go_to(page, "Bob")
        self.press(page, "f", "f")
        expect(page.locator("#mark-remarks")).to_contain_text("12 jours de retard : la note globale passe de 20 à 0")
        page.click("#give-back")
        self.preview(page, "stock", "10")
        expect(page.locator("#adjustment-effect")).to_contain_text("accordez une prolongation")
        self.screenshot(page, "french-adjustment")
        page.click("#cancel-adjustment")

        page.check("#hide-names")
        expect(page.locator("#student")).to_contain_text("Étudiant ")

        server.kill()
        expect(page.locator("#alerts")).to_contain_text("le serveur ne répond pas")
        self.serve("kim", "--port", server.port)
        expect(page.locator("#alerts")).to_contain_text("périmé ou révoqué")
        self.assert_french(page)

    def test_first_page_of_a_folder_is_in_french(self) -> None:
        week = self.folder
        self.folder = self.root / "classes"
        shutil.copytree(week, self.folder / "semaine-1")

        page = self.browser.new_page()
        self.addCleanup(page.close)
        page.goto(self.serve().url)
        expect(page.locator("#classes td")).to_contain_text(["4 sur 4", "4", "Personne"])
        self.assert_french(page)
