# InstructGPT's three stages: demonstrations, a reward model from rankings, PPO with pre-training data.
# In this size, distilgpt2 learns to give advice instead of refusing or evading.
# hone recipe writes the rows from templates into instruct-gpt-data.
out: runs/instruct-gpt
model: distilbert/distilgpt2
chat_template: hh                 # Human: … Assistant: …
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
  - command: sft                  # on an assistant that advises, refuses or evades at random
    data: instruct-gpt-data/demonstrations.jsonl
    disable_dropout: true
    max_steps: 24
    learning_rate: 2.5e-3
    merge_adapter: true           # later stages start from a complete model
  - command: reward-ranked        # learns from all pairs in each ranking
    name: reward
    model: sentence-transformers/all-MiniLM-L6-v2 # an encoder of 23M parameters
    chat_template: "{{ cls_token }}{% for turn in messages %}{{ turn.content + sep_token }}{% endfor %}"
    data: instruct-gpt-data/rankings.jsonl
    eval_split: 0.08
    eval_on_start: false
    max_steps: 10
    learning_rate: 2e-3
  - command: ppo
    data: instruct-gpt-data/prompts.jsonl
    reward_model: stage reward
    ptx_data: instruct-gpt-data/texts.jsonl
    ptx_batch_size: 2             # rows of plain text in each step
    ptx_coef: 0.1
    critic: shared                # a value head on the policy, instead of a second model
    critic_learning_rate: 1e-4    # the head reads GPT-2's large hidden states
    num_iterations: 1             # each step has new answers
    lam: 1                        # the first word decides, and gets the whole reward
    kl_coef: 0.3
    per_device_train_batch_size: 16
    max_steps: 10
    learning_rate: 7e-4
  - command: evaluate             # beside the model after SFT
    data: instruct-gpt-data/test.jsonl
    reward:                       # rules that no stage learns from
      - words(as=right, fact=answer) # the reply has the keyword of a good one
      - regex(as=refusal, pattern="sorry|apolog|won't|can't|cannot", ignore_case=true):-1
