# DPO, SimPO, CPO and KTO from the same model on the same pairs. A reward model judges their answers.
# After LLM-Dojo. This size trains adapters on distilgpt2, on short dialogues of Anthropic. They contain harmful text.
out: runs/preferences
model: distilbert/distilgpt2
chat_template: hh                 # Human: … Assistant: …
train_mode: lora
max_length: 64
skip_long_rows: true              # pairs whose answers are too long
skip_bad_rows: true               # prompts that are too long
max_completion_length: 24
temperature: 1
learning_rate: 1e-3
logging_steps: 1
stages:
  - command: sft                  # on the preferred dialogues
    data: Anthropic/hh-rlhf:harmless-base/train
    dataset_text_field: chosen
    disable_dropout: true
    max_steps: 12
    learning_rate: 2e-3
    merge_adapter: true           # the four methods start from a complete model
  - command: reward               # only a judge: no method learns from it
    model: sentence-transformers/all-MiniLM-L6-v2 # an encoder of 23M parameters
    chat_template: "{{ cls_token }}{% for turn in messages %}{{ turn.content + sep_token }}{% endfor %}"
    data: Anthropic/hh-rlhf:harmless-base/train
    eval_data: Anthropic/hh-rlhf:harmless-base/test(size=120)
    eval_on_start: false
    max_steps: 48
  - &pairs
    command: dpo
    model: stage sft
    data: Anthropic/hh-rlhf:harmless-base/train
    max_steps: 12
  - <<: *pairs
    command: simpo
  - <<: *pairs
    command: cpo
  - <<: *pairs
    command: kto
    per_device_train_batch_size: 16 # single answers: as many as in 8 pairs
  - &answers
    command: evaluate             # each beside the model after SFT
    name: dpo-answers
    model: stage dpo
    data: Anthropic/hh-rlhf:harmless-base/test
    max_samples: 48
    reward_model: stage reward
  - <<: *answers
    name: simpo-answers
    model: stage simpo
  - <<: *answers
    name: cpo-answers
    model: stage cpo
  - <<: *answers
    name: kto-answers
    model: stage kto
