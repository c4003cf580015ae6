"""Opens the models that FamilyStudy wrote with transformers and PEFT, and compares their logits.

families.py FOLDER      prints the largest difference of each model; exit code 1 where one is above 1e-3. RWKV 5 to
                        7 are left out: transformers opens them with the code of their own folders alone
"""
import json
import os
import pathlib
import sys

os.environ.update(HF_HUB_OFFLINE="1")

import peft
import torch
import transformers as hf

hf.logging.set_verbosity_error()
hf.logging.disable_progress_bar()
wrong = 0
for folder in sorted(pathlib.Path(sys.argv[1]).iterdir()):
    adapts = (folder / "adapter_config.json").exists()
    base = pathlib.Path(peft.PeftConfig.from_pretrained(folder).base_model_name_or_path) if adapts else folder
    if json.loads((base / "config.json").read_text())["model_type"] not in hf.CONFIG_MAPPING:
        print(f"--  {folder.name:32} unknown to transformers {hf.__version__}")
        continue
    given = json.loads((folder / "logits.json").read_text())
    try:
        config = hf.AutoConfig.from_pretrained(base)
        reads = config.is_encoder_decoder
        kind = hf.AutoModelForSeq2SeqLM if reads else hf.AutoModelForCausalLM
        if hasattr(config, "text_config"):
            kind = getattr(hf, config.architectures[0])
        model, loading = kind.from_pretrained(base, dtype=torch.float32, output_loading_info=True,
                                              attn_implementation="eager")
        problems = [f"{kind}: {sorted(map(str, names))[:3]}" for kind, names in loading.items() if names]
        if adapts:
            model = peft.PeftModel.from_pretrained(model, folder)
        with torch.no_grad():
            ids = torch.tensor([given["ids"]])
            start = given["ids"].index(0) if reads else 0
            theirs = model.eval()(ids[:, :start], decoder_input_ids=ids[:, start:]) if reads else model.eval()(input_ids=ids)
        ours = torch.tensor(given["logits"]).view(ids.shape[1], -1)[start:]
        difference = (theirs.logits[0] - ours).abs().max().item()
    except Exception as refused:  # every model is to be reported
        problems, difference = [f"{type(refused).__name__}: {refused}"[:200]], float("nan")
    good = not problems and difference < 1e-3
    wrong += not good
    print(f"{'ok ' if good else 'BAD'} {folder.name:32} {difference:.1e} {'; '.join(problems)}")
sys.exit(wrong > 0)
