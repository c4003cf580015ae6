# What ./hone quickstart --out {out} --seed {seed}{amounts} does: commands with their settings, one after the other, as hone pipeline runs them.
# A good beginning for a file of your own: put your model, your data and your reward in their places.
out: {out}
seed: {seed}
save_steps: 0
samples: 0
max_completion_length: 24

stages:
  - command: evaluate             # what it can do before it is taught
    name: base-answers
    model: {out}/base
    data: {out}/data/held-out.jsonl
    reward: {judge}

  - command: sft                  # demonstrations
    model: {out}/base
    data: {out}/data/demonstrations.jsonl
    packing: true
    max_length: 256
    per_device_train_batch_size: 4
    {passes}
    learning_rate: 2e-3
    lr_scheduler_type: cosine
    warmup_ratio: 0.05
  - command: evaluate
    name: sft-answers
    data: {out}/data/held-out.jsonl
    reward: {judge}

  - command: grpo                 # a rule as reward
    data: {out}/data/questions.jsonl
    reward: exact_match(marked=true){trial}
    per_device_train_batch_size: 128
    num_generations: 8
    max_steps: {60 steps}
    learning_rate: 8e-4
    warmup_ratio: 0.05
  - command: evaluate
    name: grpo-answers
    data: {out}/data/held-out.jsonl
    reward: {judge}

  - command: dpo                  # preferences, with corrections, so that manners cost no right answers
    data: ["{out}/data/preferences.jsonl", "{out}/data/corrections.jsonl"]
    per_device_train_batch_size: 16
    max_steps: {80 steps}
    learning_rate: 5e-4
    beta: 1
    rpo_alpha: 4                  # the better answer is learned as a demonstration, too
  - command: evaluate
    name: dpo-answers
    data: {out}/data/held-out.jsonl
    reward: {judge}

  - command: reward               # a model that judges as people do
    model: stage grpo
    data: {out}/data/preferences.jsonl
    eval_data: {out}/data/held-out-preferences.jsonl
    per_device_train_batch_size: 32
    max_steps: {50 steps}
    learning_rate: 1e-3
  - command: grpo                 # and a policy that learns from its judgement and the rule at once
    name: rlhf
    model: stage sft
    reward_model: stage reward
    reward: exact_match(marked=true):2
    beta: 0.05                    # stay near the model that it was
    data: {out}/data/questions.jsonl
    per_device_train_batch_size: 128
    num_generations: 8
    max_steps: {reward steps}
    learning_rate: 8e-4
    warmup_ratio: 0.05
  - command: evaluate
    name: rlhf-answers
    data: {out}/data/held-out.jsonl
    reward: {judge}
