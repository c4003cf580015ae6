"""Run with: python3 -m unittest discover -b -s bench"""

import hashlib
import tempfile
import threading
import unittest
from functools import partial
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path
from unittest.mock import patch

import prepare
from published import sources


class PrepareTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        handler = partial(SimpleHTTPRequestHandler, directory=str(self.folder))
        self.server = self.enterContext(HTTPServer(("127.0.0.1", 0), handler))
        threading.Thread(target=self.server.serve_forever, args=[0.01]).start()
        self.addCleanup(self.server.shutdown)
        self.files = []
        for name in "ab":
            (self.folder / name).write_bytes(name.encode())
            address = f"http://127.0.0.1:{self.server.server_port}/{name}"
            self.files.append(sources.Source(name, address, hashlib.sha256(name.encode()).hexdigest()))

    def prepare(self, *flags: str, expected: bytes = b"ab") -> None:
        known = {"toy": sources.DataSet("credit", "licence", hashlib.sha256(expected).hexdigest(), self.files)}
        arguments = ["prepare.py", str(self.folder / "data"), *flags]
        with patch.object(sources, "data_sets", return_value=known), patch("sys.argv", arguments):
            prepare.main()

    def test_fetches_files(self) -> None:
        self.prepare()
        written = {file.name: file.read_bytes() for file in self.folder.glob("data/toy/*")}
        self.assertEqual({"a": b"a", "b": b"b"}, written)

    def test_without_a_network_names_a_remedy_that_works(self) -> None:
        self.server.shutdown()
        self.server.server_close()
        with self.assertRaisesRegex(SystemExit, r"--sources:\n  a from http.*/a\n  b from http.*/b"):
            self.prepare()
        self.prepare("--sources", str(self.folder))
        self.assertEqual(b"b", (self.folder / "data/toy/b").read_bytes())

    def test_refuses_changed_and_missing_files(self) -> None:
        (self.folder / "a").write_bytes(b"changed")
        (self.folder / "b").unlink()
        with self.assertRaisesRegex(SystemExit, "a could not be fetched .its checksum"):
            self.prepare()
        with self.assertRaisesRegex(SystemExit, r"a from .*checksum.*\n  b from "):
            self.prepare("--sources", str(self.folder))
        self.assertFalse((self.folder / "data").exists())

    def test_refuses_other_rows_than_the_measured_ones(self) -> None:
        with self.assertRaisesRegex(SystemExit, "rows of toy differ"):
            self.prepare(expected=b"ba")

    def test_all_sources_name_a_commit_and_fit_into_one_folder(self) -> None:
        files = {file for data_set in sources.data_sets().values() for file in data_set.files}
        self.assertEqual(len(files), len({file.name.lower() for file in files}))
        for file in files:
            self.assertRegex(file.address, "/[0-9a-f]{40}/")
