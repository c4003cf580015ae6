# InstructGPT's three stages: demonstrations, a reward model from rankings, PPO with pre-training data.
# Its own data are not public. Alpaca, Open-Assistant's rankings and WikiText take their place.
# This size trains adapters on SmolLM2-135M, on a small part of the data.
out: runs/instruct-gpt
model: HuggingFaceTB/SmolLM2-135M-Instruct
train_mode: lora
max_length: 192
skip_long_rows: true
skip_bad_rows: true
max_completion_length: 32
temperature: 1
stages:
  - command: sft
    data: tatsu-lab/alpaca
    prompt_field: instruction+input
    completion_field: output
    max_steps: 20
    learning_rate: 5e-4
    merge_adapter: true           # later stages start from a complete model
  - command: reward-ranked        # learns from all pairs in each ranking
    name: reward
    data: OpenAssistant/oasst1:train
    eval_data: OpenAssistant/oasst1:validation(size=48)
    per_device_train_batch_size: 4
    max_steps: 30
    learning_rate: 5e-4
  - command: ppo
    data: Anthropic/hh-rlhf:helpful-base/train
    reward_model: stage reward
    critic: shared
    kl_coef: 0.02
    ptx_data: Salesforce/wikitext:wikitext-2-raw-v1/train
    ptx_batch_size: 2             # about a tenth of the rows of a step
    per_device_train_batch_size: 18
    max_steps: 12
    learning_rate: 3e-4
  - command: evaluate             # beside the model after SFT
    data: Anthropic/hh-rlhf:helpful-base/test(size=48)
    reward_model: stage reward
