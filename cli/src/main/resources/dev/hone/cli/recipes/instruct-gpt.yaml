# InstructGPT's three stages: demonstrations, a reward model from rankings, PPO with pre-training data.
# Its own data are not public. Alpaca, Anthropic's rankings of two answers and WikiText take their place.
# This size trains adapters on distilgpt2, on short rows. The rankings contain harmful text.
out: runs/instruct-gpt
model: distilbert/distilgpt2
chat_template: hh                 # Human: … Assistant: …
train_mode: lora
max_length: 64
skip_long_rows: true              # rankings whose answers are too long
skip_bad_rows: true               # prompts that are too long
max_completion_length: 24
temperature: 1
logging_steps: 1
stages:
  - command: sft
    data: tatsu-lab/alpaca
    prompt_field: instruction+input
    completion_field: output
    disable_dropout: true
    max_steps: 12
    learning_rate: 2e-3
    merge_adapter: true           # later stages start from a complete model
  - command: reward-ranked        # learns from all pairs in each ranking
    name: reward
    model: sentence-transformers/all-MiniLM-L6-v2 # an encoder of 23M parameters
    chat_template: "{{ cls_token }}{% for turn in messages %}{{ turn.content + sep_token }}{% endfor %}"
    data: Anthropic/hh-rlhf:harmless-base/train
    eval_data: Anthropic/hh-rlhf:harmless-base/test(size=120)
    eval_on_start: false
    max_steps: 48
    learning_rate: 1e-3
  - command: ppo
    data: Anthropic/hh-rlhf:harmless-base/train
    reward_model: stage reward
    critic: shared                # a value head on the policy, instead of a second model
    value_head_init: zero         # a random head would start with large values on GPT-2
    kl_coef: 0.02
    ptx_data: Salesforce/wikitext:wikitext-2-raw-v1/train
    ptx_batch_size: 2             # a tenth of the rows of a step
    ptx_coef: 0.1
    per_device_train_batch_size: 18
    max_steps: 12
    learning_rate: 1e-3
  - command: evaluate             # beside the model after SFT
    data: Anthropic/hh-rlhf:harmless-base/test
    max_samples: 64
    reward_model: stage reward
