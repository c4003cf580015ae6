# SFT of a model that sees: in which quarter of a picture is a shape? Guessing is right in 25 % of the questions.
# hone recipe draws the pictures into pictures-data. The vision tower stays frozen, so it reads each picture once.
out: runs/pictures
model: HuggingFaceTB/SmolVLM-256M-Instruct
image_processor:
  do_image_splitting: false       # one tile of 64 tokens for a picture instead of 17 tiles
logging_steps: 4
stages:
  - command: sft
    data: pictures-data/train.jsonl
    train_mode: lora
    lora_dropout: 0
    per_device_train_batch_size: 4
    num_train_epochs: 2
    learning_rate: 8e-4
    warmup_steps: 2
  - command: evaluate             # on new pictures, beside the model before training
    data: pictures-data/test.jsonl
    reward: text_metric(metric=exact_match)   # ignores case and punctuation
    max_completion_length: 6
