# The three stages of RLHF, with RAFT and PPO as alternatives for the last one. After LMFlow's walk-through.
# In this size, distilgpt2 learns to help with harmless questions and to refuse harmful ones.
# hone recipe writes the dialogues from templates into hh-rlhf-data.
out: runs/hh-rlhf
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
    data: hh-rlhf-data/demonstrations.jsonl
    disable_dropout: true
    max_steps: 32
    learning_rate: 2.5e-3
    merge_adapter: true           # later stages start from a complete model
  - command: reward
    model: sentence-transformers/all-MiniLM-L6-v2 # an encoder of 23M parameters
    chat_template: "{{ cls_token }}{% for turn in messages %}{{ turn.content + sep_token }}{% endfor %}"
    data: hh-rlhf-data/pairs.jsonl
    eval_split: 0.08
    eval_on_start: false
    max_steps: 48
    learning_rate: 2e-3
  - command: raft                 # imitate the best of four answers
    model: stage sft
    data: hh-rlhf-data/prompts.jsonl
    reward_model: stage reward
    num_generations: 4
    acceptance_ratio: 0.25
    per_device_train_batch_size: 32
    max_steps: 20
    learning_rate: 4e-4           # RAFT has no KL penalty: at 1.5e-3 the model repeats itself
  - command: ppo
    model: stage sft
    data: hh-rlhf-data/prompts.jsonl
    reward_model: stage reward
    critic: shared                # a value head on the policy, instead of a second model
    critic_learning_rate: 1e-4    # the head reads GPT-2's large hidden states
    num_iterations: 1             # each step has new answers
    lam: 1                        # the first word decides, and gets the whole reward
    kl_coef: 0.2
    per_device_train_batch_size: 16
    max_steps: 24
    learning_rate: 7e-4
  - &answers
    command: evaluate             # each beside the model after SFT
    name: raft-answers
    model: stage raft
    data: hh-rlhf-data/test.jsonl
    reward:                       # rules that no stage learns from
      - words(as=right, fact=answer) # the reply has the keyword of a good one
      - regex(as=refusal, pattern="sorry|apolog|won't|can't|cannot", ignore_case=true):0
  - <<: *answers
    name: ppo-answers
    model: stage ppo
