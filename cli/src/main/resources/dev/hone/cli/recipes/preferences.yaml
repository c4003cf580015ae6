# DPO, SimPO, CPO and KTO from the same model on the same pairs. After LLM-Dojo.
# This size has the task of the DPO paper: distilgpt2 learns to praise films, from ranked pairs of its own answers.
# hone recipe writes the other rows from templates into preferences-data.
out: runs/preferences
model: distilbert/distilgpt2
chat_template: none
train_mode: lora
max_length: 64
skip_long_rows: true              # for your own data: answers that are too long
skip_bad_rows: true               # and prompts that are too long
max_completion_length: 12
temperature: 1
adam_beta1: 0.5                   # less momentum, so that the last batches of a short stage count
verdict_time: 6                   # a brief check after each training; the evaluation has more rows
logging_steps: 1
stages:
  - command: sft                  # on short reviews, half of them positive
    data: preferences-data/demonstrations.jsonl
    disable_dropout: true
    max_steps: 16
    learning_rate: 2e-3
    merge_adapter: true           # later stages start from a complete model
  - command: reward               # learns to prefer praise
    model: sentence-transformers/all-MiniLM-L6-v2 # an encoder of 23M parameters
    chat_template: "{{ cls_token }}{% for turn in messages %}{{ turn.content + sep_token }}{% endfor %}"
    data: preferences-data/pairs.jsonl
    eval_split: 0.08
    eval_on_start: false
    max_steps: 16
    learning_rate: 2e-3
  - command: generate             # the best and the worst of four answers make a pair
    name: pairs
    data: preferences-data/prompts.jsonl
    reward_model: stage reward
    num_return_sequences: 4
    top_k: 0
    pairs: true
  - &pairs
    command: dpo
    model: stage sft
    data: stage pairs
    max_steps: 14
    learning_rate: 2.5e-4
    beta: 0.5                     # with 0.1 and a higher rate, the model repeats its praise without end
  - <<: *pairs
    command: simpo
    beta: 2.5                     # multiplies a mean over tokens, not a sum
  - <<: *pairs
    command: cpo
    learning_rate: 5e-4           # its likelihood term keeps the answers in form
  - <<: *pairs
    command: kto
    per_device_train_batch_size: 16 # single answers: as many as in 8 pairs
  - &answers
    command: evaluate             # each beside the model after SFT
    name: dpo-answers
    model: stage dpo
    data: preferences-data/test.jsonl
    reward:                       # a classifier that no stage learns from
      - model(as=positive, path=distilbert/distilbert-base-uncased-finetuned-sst-2-english, label=POSITIVE, output=probability)
  - <<: *answers
    name: simpo-answers
    model: stage simpo
  - <<: *answers
    name: cpo-answers
    model: stage cpo
  - <<: *answers
    name: kto-answers
    model: stage kto
