"""Compares the tests' hub server with the hub's own Python client, both ways, and one cache with both tools.

    java -cp "$(cat cli/target/classpath):testkit/target/classes" dev.hone.testkit.HubServer 8123 FOLDER [PART_BYTES] &
    HF_ENDPOINT=http://127.0.0.1:8123 HF_HOME=$(mktemp -d) python testing/checks/hub/check.py FOLDER ["./hone"]

FOLDER holds a small model. With a command for Hone, Hone downloads what Python pushed, Python finds it in the cache, and
Hone pushes a model of 310 MB, which Python downloads.
"""

import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

os.environ["HF_HUB_DISABLE_XET"] = "1"  # the protocol that Hone speaks
os.environ["HF_TOKEN"] = "hf_aTokenForTestsOnly"

from huggingface_hub import HfApi, hf_hub_download, snapshot_download
from huggingface_hub.errors import GatedRepoError, HfHubHTTPError, RepositoryNotFoundError


def files(folder):
    return {path.name: path.read_bytes() for path in Path(folder).iterdir() if path.is_file()}


def with_large_file(folder, size):
    """A copy with a file that the server cannot have yet: zeros, which take no room on the disk, behind a random number."""
    copy = Path(tempfile.mkdtemp()) / "model"
    shutil.copytree(folder, copy)
    with open(copy / "large.bin", "wb") as large:
        large.write(os.urandom(8))
        large.truncate(size)
    return copy


def main():
    source = files(sys.argv[1])
    found = files(snapshot_download("org/model"))
    assert {name: found[name] for name in source} == source
    print("download:", len(source), "files of org/model are what the server has")

    folder = with_large_file(sys.argv[1], 3_000_000)
    source = files(folder)
    api = HfApi()
    api.create_repo("org/pushed", private=True, exist_ok=True)
    commit = api.upload_folder(repo_id="org/pushed", folder_path=folder, commit_message="from Python")
    pushed = files(snapshot_download("org/pushed", revision=commit.oid))
    assert {name: pushed[name] for name in source} == source
    print("upload:", len(source), "files to org/pushed, and back")

    again = api.upload_folder(repo_id="org/pushed", folder_path=folder, commit_message="the same")
    assert again.oid == commit.oid
    print("upload of the same files: no second commit")

    refused = {"org/nothing": RepositoryNotFoundError, "org/pushed": RepositoryNotFoundError, "org/gated": GatedRepoError}
    for name, error in refused.items():
        try:
            hf_hub_download(name, "config.json", token=False, cache_dir=os.environ["HF_HOME"] + "/none")
            raise AssertionError(f"{name} should have been refused")
        except error:
            print("refused:", name, error.__name__)

    try:
        api.model_info("org/model", token="hf_expired")
        raise AssertionError("a token that does not exist should have been refused")
    except HfHubHTTPError as error:
        assert error.response.status_code == 401 and "Invalid credentials" in str(error)
        print("refused: a token that does not exist")
    writer = HfApi(token="hf_aFineGrainedTokenForTestsOnly")
    writer.create_repo("org/pushed", exist_ok=True)
    print("a token that may not create repositories finds one that exists")

    if len(sys.argv) > 2:
        os.environ["HF_HUB_CACHE"] = os.environ["HF_HOME"] + "/hone"
        hone = [*sys.argv[2].split(), "generate", "--model", "org/pushed", "--prompt", "a", "--max_new_tokens", "1"]
        subprocess.run(hone, check=True, stdout=subprocess.DEVNULL)
        there = files(snapshot_download("org/pushed", cache_dir=os.environ["HF_HUB_CACHE"], local_files_only=True))
        assert there and all(source[name] == content for name, content in there.items())
        print("one cache: Python finds the", len(there), "files that Hone fetched")
        folder = with_large_file(sys.argv[1], 310_000_000)
        source = files(folder)
        began = time.monotonic()
        subprocess.run([*sys.argv[2].split(), "push", folder, "org/hone"], check=True, stdout=subprocess.DEVNULL)
        seconds = time.monotonic() - began
        back = files(snapshot_download("org/hone"))
        assert {name: back[name] for name in source} == source
        size = sum(map(len, source.values())) / 1e6
        print(f"one hub: Python downloads the {len(source)} files that Hone pushed, {size:.0f} MB in {seconds:.0f} s")


if __name__ == "__main__":
    main()
