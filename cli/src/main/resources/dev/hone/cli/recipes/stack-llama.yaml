# SFT and DPO on a model with 4-bit weights (QLoRA), then merged into a complete model.
# After TRL's "Fine-tune Llama 2 with DPO". Its Stack Exchange data are several gigabytes of long answers.
# So this size learns to praise films, from rows that hone recipe writes from templates into stack-llama-data.
out: runs/stack-llama
model: HuggingFaceTB/SmolLM2-135M-Instruct
chat_template: none
train_mode: qlora
lora_r: 8
lora_alpha: 16
max_length: 64
skip_long_rows: true              # for your own data: answers that are too long
skip_bad_rows: true               # and prompts that are too long
max_completion_length: 12
temperature: 1
adam_beta1: 0.5                   # less momentum, so that the last batches of a short stage count
verdict_time: 6                   # a brief check after each training; the evaluation has more rows
logging_steps: 1
stages:
  - command: reward               # only a second judge: no stage learns from it
    model: sentence-transformers/all-MiniLM-L6-v2 # an encoder of 23M parameters
    chat_template: "{{ cls_token }}{% for turn in messages %}{{ turn.content + sep_token }}{% endfor %}"
    train_mode: lora
    data: stack-llama-data/pairs.jsonl
    eval_split: 0.08
    eval_on_start: false
    max_steps: 12
    learning_rate: 2e-3
  - command: sft                  # on short reviews, half of them positive
    data: stack-llama-data/demonstrations.jsonl
    packing: true                 # several reviews in one sequence
    per_device_train_batch_size: 2
    max_steps: 12
    learning_rate: 2e-3
  - command: dpo                  # the pairs prefer praise
    # Continues the adapter of SFT. Quantising a merged model again would round most of its update away.
    merge_adapter: true           # into the dequantised weights, so the result is the trained model
    data: stack-llama-data/pairs.jsonl
    beta: 0.3
    max_steps: 8
    learning_rate: 3e-4
  - command: evaluate             # the merged model, beside the model after SFT
    data: stack-llama-data/test.jsonl
    max_samples: 96
    reward_model: stage reward
    reward:                       # a classifier that no stage learns from
      - model(as=positive, path=distilbert/distilbert-base-uncased-finetuned-sst-2-english, label=POSITIVE, output=probability)
