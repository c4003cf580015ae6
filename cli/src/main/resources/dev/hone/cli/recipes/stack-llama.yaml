# SFT and DPO on a model with 4-bit weights (QLoRA), each merged into a complete model.
# After TRL's "Fine-tune Llama 2 with DPO". Its Stack Exchange data are several gigabytes of long answers,
# so this size reads short dialogues of Anthropic instead. They contain harmful text.
out: runs/stack-llama
model: HuggingFaceTB/SmolLM2-135M-Instruct
chat_template: hh                 # Human: … Assistant: …
train_mode: qlora
lora_r: 8
lora_alpha: 16
merge_adapter: true               # into the dequantised weights, so the result is the trained model
max_length: 64
skip_long_rows: true              # pairs whose answers are too long
skip_bad_rows: true               # prompts that are too long
max_completion_length: 24
learning_rate: 1e-3
logging_steps: 1
stages:
  - command: reward               # only a judge: no stage learns from it
    model: sentence-transformers/all-MiniLM-L6-v2 # an encoder of 23M parameters
    chat_template: "{{ cls_token }}{% for turn in messages %}{{ turn.content + sep_token }}{% endfor %}"
    train_mode: lora
    data: Anthropic/hh-rlhf:harmless-base/train
    eval_data: Anthropic/hh-rlhf:harmless-base/test(size=120)
    eval_on_start: false
    max_steps: 48
  - command: sft                  # on the preferred dialogues
    data: Anthropic/hh-rlhf:harmless-base/train(size=500)
    dataset_text_field: chosen
    packing: true                 # several dialogues in one sequence
    max_length: 128
    per_device_train_batch_size: 2
    max_steps: 6
  - command: dpo
    data: Anthropic/hh-rlhf:harmless-base/train
    beta: 0.1
    max_steps: 12
  - command: evaluate             # beside the model after SFT
    data: Anthropic/hh-rlhf:harmless-base/test
    max_samples: 48
    reward_model: stage reward
