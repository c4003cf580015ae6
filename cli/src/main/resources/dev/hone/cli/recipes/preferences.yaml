# DPO, SimPO, CPO and KTO from the same model on the same pairs. A reward model judges their answers.
# After LLM-Dojo. This size trains adapters on SmolLM2-135M, on a small part of Anthropic's dialogues.
out: runs/preferences
model: HuggingFaceTB/SmolLM2-135M-Instruct
train_mode: lora
max_length: 128
skip_long_rows: true
skip_bad_rows: true
max_completion_length: 32
per_device_train_batch_size: 8
max_steps: 12
learning_rate: 5e-4
stages:
  - command: sft                  # on the preferred dialogues
    data: Anthropic/hh-rlhf:helpful-base/train
    dataset_text_field: chosen
    merge_adapter: true           # the four methods start from a complete model
  - command: reward               # only a judge: no method learns from it
    data: Anthropic/hh-rlhf:helpful-base/train
    eval_data: Anthropic/hh-rlhf:helpful-base/test(size=32)
  - &pairs
    command: dpo
    model: stage sft
    data: Anthropic/hh-rlhf:helpful-base/train
    eval_data: Anthropic/hh-rlhf:helpful-base/test(size=32)
  - <<: *pairs
    command: simpo
  - <<: *pairs
    command: cpo
  - <<: *pairs
    command: kto
  - command: evaluate             # each beside the model after SFT
    name: dpo-answers
    model: stage dpo
    data: Anthropic/hh-rlhf:helpful-base/test(size=32)
    reward_model: stage reward
  - command: evaluate
    name: simpo-answers
    model: stage simpo
    data: Anthropic/hh-rlhf:helpful-base/test(size=32)
    reward_model: stage reward
  - command: evaluate
    name: cpo-answers
    model: stage cpo
    data: Anthropic/hh-rlhf:helpful-base/test(size=32)
    reward_model: stage reward
  - command: evaluate
    name: kto-answers
    model: stage kto
    data: Anthropic/hh-rlhf:helpful-base/test(size=32)
    reward_model: stage reward
