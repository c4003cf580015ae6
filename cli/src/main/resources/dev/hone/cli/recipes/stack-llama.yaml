# SFT and DPO on a model with 4-bit weights (QLoRA), each merged into a complete model.
# After TRL's "Fine-tune Llama 2 with DPO". Its Stack Exchange data are several gigabytes of long answers,
# so this size reads Anthropic's dialogues instead.
out: runs/stack-llama
model: HuggingFaceTB/SmolLM2-135M-Instruct
train_mode: qlora
lora_r: 8
lora_alpha: 16
merge_adapter: true               # into the dequantised weights, so the result is the trained model
max_length: 192
skip_long_rows: true
skip_bad_rows: true
stages:
  - command: sft                  # on the preferred dialogues
    data: Anthropic/hh-rlhf:helpful-base/train(size=2000)
    dataset_text_field: chosen
    packing: true                 # several dialogues in one sequence
    per_device_train_batch_size: 4
    max_steps: 25
    learning_rate: 5e-4
  - command: dpo                  # the accuracy on held-out pairs is the result
    data: Anthropic/hh-rlhf:helpful-base/train
    eval_data: Anthropic/hh-rlhf:helpful-base/test(size=96)
    beta: 0.1
    per_device_train_batch_size: 8
    max_steps: 30
    learning_rate: 5e-4
  - command: evaluate             # beside the model after SFT
    data: Anthropic/hh-rlhf:helpful-base/test(size=48)
    max_completion_length: 48
    metrics: rouge_l              # similarity to the preferred answer
