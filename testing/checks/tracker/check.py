"""Trains a tiny model with `report_to` and reads the run back with the trackers' own clients: check.py HONE MODEL DATA

Starts an MLflow server on this machine. Needs mlflow, wandb and trackio (requirements.txt)."""
import glob
import json
import os
import pathlib
import socket
import sqlite3
import subprocess
import sys
import tempfile
import time
import urllib.request

hone, model, data = sys.argv[1:4]
work = pathlib.Path(tempfile.mkdtemp(prefix="trackers"))
with socket.socket() as free:
    free.bind(("127.0.0.1", 0))
    port = free.getsockname()[1]
address = f"http://127.0.0.1:{port}"
server = subprocess.Popen([sys.executable, "-m", "mlflow", "server", "--host", "127.0.0.1", "--port", str(port), "--workers", "1",
                           "--backend-store-uri", f"sqlite:///{work}/mlflow.db", "--artifacts-destination", str(work / "artifacts")],
                          cwd=work, stdout=open(work / "server.log", "w"), stderr=subprocess.STDOUT)
try:
    for _ in range(240):
        try:
            urllib.request.urlopen(address + "/health", timeout=2)
            break
        except OSError:
            time.sleep(1)
    environment = dict(os.environ, MLFLOW_TRACKING_URI=address, HF_MLFLOW_LOG_ARTIFACTS="1", WANDB_MODE="offline", WANDB_DIR=str(work),
                       TRACKIO_DIR=str(work / "trackio"), HONE_PYTHON=sys.executable)
    out = work / "first"
    command = [hone, "sft", "--model", model, "--data", data, "--out", str(out), "--chat_template", "chatml", "--dtype", "fp32",
               "--logging_steps", "1", "--samples", "0", "--report_to", "mlflow", "wandb", "trackio"]
    subprocess.run(command + ["--max_steps", "6", "--stop_at", "3"], env=environment, check=True)
    subprocess.run(command + ["--max_steps", "6", "--resume"], env=environment, check=True)
    rows = [json.loads(line) for line in open(out / "metrics.jsonl")]
    losses = {row["step"]: row["loss"] for row in rows if "loss" in row}

    import mlflow
    client = mlflow.MlflowClient(address)
    runs = client.search_runs([client.get_experiment_by_name("hone").experiment_id])
    assert len(runs) == 1, f"{len(runs)} runs in MLflow, expected the resumed one"
    run = runs[0]
    assert run.info.status == "FINISHED" and run.info.run_name == "first", run.info
    assert run.data.params["max_steps"] == "6" and run.data.params["model"], run.data.params
    seen = {metric.step: metric.value for metric in client.get_metric_history(run.info.run_id, "loss")}
    assert seen == losses, (seen, losses)
    files = {file.path for file in client.list_artifacts(run.info.run_id, "model")}
    assert "model/config.json" in files and "model/model.safetensors" in files, files
    print("MLflow", mlflow.__version__, "params, metrics and model")

    assert glob.glob(str(work / "wandb" / "offline-run-*" / "*.wandb")), os.listdir(work)
    print("wandb: offline run")

    os.environ["TRACKIO_DIR"] = str(work / "trackio")
    database = sqlite3.connect(glob.glob(str(work / "trackio" / "*.db"))[0])
    rows = [(step, json.loads(metrics)) for step, metrics in database.execute("select step, metrics from metrics")]
    stored = {step: metrics["loss"] for step, metrics in rows if "loss" in metrics}
    assert stored == losses, (stored, losses)
    print("trackio: metrics")
finally:
    server.terminate()
    server.wait()
