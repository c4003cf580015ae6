# DPO, SimPO, CPO and KTO from the same model on the same pairs. A reward model judges their answers.
# The settings of LLM-Dojo's scripts, which leave the choice of model and data to the user.
out: runs/preferences-paper
model: Qwen/Qwen2.5-7B-Instruct
devices: 2                        # A100 with 40 GB
sharding: zero3
train_mode: lora
lora_r: 32
lora_alpha: 16
max_length: 1024
skip_long_rows: true
skip_bad_rows: true
per_device_train_batch_size: 4
gradient_accumulation_steps: 16
num_train_epochs: 1
learning_rate: 2e-5
lr_scheduler_type: cosine
warmup_steps: 10
stages:
  - command: sft                  # on the preferred dialogues
    data: trl-lib/ultrafeedback_binarized:train
    messages_field: chosen
    merge_adapter: true           # the four methods start from a complete model
    save_dtype: bf16
  - command: reward               # only a judge: no method learns from it
    data: trl-lib/ultrafeedback_binarized:train
    eval_data: trl-lib/ultrafeedback_binarized:test
  - &pairs
    command: dpo
    model: stage sft
    data: trl-lib/ultrafeedback_binarized:train
    eval_data: trl-lib/ultrafeedback_binarized:test
    beta: 0.1
  - <<: *pairs
    command: simpo
    simpo_gamma: 0.5
  - <<: *pairs
    command: cpo
  - <<: *pairs
    command: kto
  - command: evaluate             # each beside the model after SFT
    name: dpo-answers
    model: stage dpo
    data: trl-lib/ultrafeedback_binarized:test
    reward_model: stage reward
  - command: evaluate
    name: simpo-answers
    model: stage simpo
    data: trl-lib/ultrafeedback_binarized:test
    reward_model: stage reward
  - command: evaluate
    name: cpo-answers
    model: stage cpo
    data: trl-lib/ultrafeedback_binarized:test
    reward_model: stage reward
  - command: evaluate
    name: kto-answers
    model: stage kto
    data: trl-lib/ultrafeedback_binarized:test
    reward_model: stage reward
