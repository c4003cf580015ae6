# OpenRLHF's flags in Hone's words, with those of older releases; the class Dialect describes the form. `trainer` is the
# module that a script starts. `_defaults` are OpenRLHF's own, which a converted file names.

_name: OpenRLHF
_marks: [model.model_name_or_path, actor.model_name_or_path, pretrain]
_defaults:
  all: {lr_scheduler: cosine_with_min_lr, lr_warmup_ratio: 0.03, adam.betas: [0.9, 0.95], train.batch_size: 128, data.apply_chat_template: false}
  sft: {train.max_epochs: 2, data.max_len: 2048, adam.lr: 5e-6}
  dpo: {train.max_epochs: 1, data.max_len: 512, adam.lr: 1e-5, model.beta: 0.1}
  reward: {train.max_epochs: 1, data.max_len: 512, adam.lr: 9e-6}

# -------- command --------

trainer:
  openrlhf.cli.train_sft: {command: sft}
  openrlhf.cli.train_dpo: {command: dpo}
  openrlhf.cli.train_rm: {command: reward}
  openrlhf.cli.train_ppo_ray: {command: ppo, num_iterations: 1, temperature: 1, critic_init: policy, critic_learning_rate: 0, clip_critic_separately: false}
  openrlhf.cli.train_kto: {command: kto}
  openrlhf.cli.train_kd: {command: gkd}
algo.advantage.estimator advantage_estimator:
  gae: {command: ppo, num_iterations: 1, temperature: 1, critic_init: policy, critic_learning_rate: 0, clip_critic_separately: false}
  reinforce: {command: reinforce++}
  reinforce_baseline: {command: reinforce++}
  rloo: {command: rloo}
  group_norm: {command: grpo}
  dr_grpo: {command: grpo, loss_type: dr_grpo, scale_rewards: none}

# -------- model --------

model.model_name_or_path actor.model_name_or_path pretrain: {else: {model: "{}"}}
reward.model_name_or_path reward_pretrain: {else: {reward_model: "{}"}}
reward.remote_url remote_rm_url:
  else: "Serve the function over HTTP and name its address: reward: http(url=…). Rules such as numeric_match need no server."
critic.model_name_or_path critic_pretrain: {else: {value_model: "{}"}}
ref.model_name_or_path ref_pretrain: {else: {ref_model: "{}"}}
ds.param_dtype param_dtype: {bf16: {dtype: bf16}, fp32: {dtype: fp32}, fp16: {dtype: fp16}}
bf16: {else: {dtype: bf16}}
ds.lora.rank lora_rank: {0: {}, else: {train_mode: lora, lora_r: "{}", lora_alpha: "{ds.lora.alpha|lora_alpha|'16'}", lora_dropout: "{ds.lora.dropout|lora_dropout|'0'}", lora_target_modules: "{ds.lora.target_modules|target_modules|'all-linear'}"}}
ds.lora.alpha lora_alpha ds.lora.dropout lora_dropout ds.lora.target_modules target_modules: {else: {}}
ds.load_in_4bit load_in_4bit: {false: {}, true: {train_mode: qlora, quantisation: nf4}}
model.aux_loss_coef actor.aux_loss_coef aux_loss_coef: {0: {}, else: {router_aux_loss_coef: "{}"}}

# -------- data --------

data.dataset data.prompt_dataset dataset prompt_data: {else: {data: "{*}<(size={data.max_samples|max_samples})>"}}
data.max_samples max_samples: {else: {}}
data.dataset_split data.prompt_split dataset_split prompt_split: {train: {}, else: "Write the split after the name of the data: org/name:SPLIT."}
data.dataset_probs data.prompt_probs dataset_probs prompt_data_probs: {else: "Write the share of each data set after its name: data: ['org/name(weight=0.5)', …]."}
data.input_key input_key:
  else:
    prompt_field: ["{?data.output_key|?output_key}{}", "{?data.prompt_dataset|?prompt_data}{}"]
    messages_field: "{!data.output_key}{!output_key}{!data.prompt_dataset}{!prompt_data}{?data.apply_chat_template|?apply_chat_template}{}"
data.output_key output_key: {else: {completion_field: "{}"}}
data.label_key label_key: {note: "Rewards read the column by its name, as in numeric_match(fact={})."}
data.prompt_key prompt_key: {else: {columns: "prompt={},chosen={data.chosen_key|chosen_key|'chosen'},rejected={data.rejected_key|rejected_key|'rejected'}"}}
data.chosen_key chosen_key: {else: {columns: "<prompt={data.prompt_key|prompt_key},>chosen={},rejected={data.rejected_key|rejected_key|'rejected'}"}}
data.rejected_key rejected_key: {else: {columns: "<prompt={data.prompt_key|prompt_key},>chosen={data.chosen_key|chosen_key|'chosen'},rejected={}"}}
data.apply_chat_template apply_chat_template: {true: {}, false: {chat_template: none}}
data.tokenizer_chat_template tokenizer_chat_template: {else: {chat_template: "{}"}}
data.input_template input_template: {else: "Apply the template to the rows, or set chat_template."}
data.max_len max_len: {else: {max_length: "{}"}}
data.multiturn multiturn: {else: {}}
data.prompt_max_len prompt_max_len: {else: {max_length: "{}"}}
rollout.max_new_tokens generate_max_len: {else: {max_completion_length: "{}"}}

# -------- steps --------

train.batch_size train_batch_size: {else: {per_device_train_batch_size: "{}"}}
train.micro_batch_size micro_train_batch_size rollout.micro_batch_size micro_rollout_batch_size: {else: {}}
train.max_epochs max_epochs: {else: {num_train_epochs: "{!data.prompt_dataset}{!prompt_data}{}", num_iterations: "{?data.prompt_dataset|?prompt_data}{}"}}
train.num_episodes num_episodes: {else: {num_train_epochs: "{}"}}
rollout.n_samples_per_prompt n_samples_per_prompt: {else: {num_generations: "{}"}}
rollout.batch_size rollout_batch_size: {else: {num_mini_batches: "= {} * {rollout.n_samples_per_prompt|n_samples_per_prompt|'1'} / {train.batch_size|train_batch_size|'128'}"}}
rollout.temperature temperature: {else: {temperature: "{}"}}
rollout.top_p top_p: {else: {top_p: "{}"}}
adam.lr actor.adam.lr learning_rate actor_learning_rate: {else: {learning_rate: "{}"}}
critic.adam.lr critic_learning_rate: {else: {critic_learning_rate: "{}"}}
adam.betas actor.adam.betas adam_betas: {else: {adam_beta1: "{0}", adam_beta2: "{1}"}}
adam.weight_decay actor.adam.weight_decay l2: {else: {weight_decay: "{}"}}
lr_scheduler actor.lr_scheduler:
  cosine_with_min_lr: {lr_scheduler_type: cosine_with_min_lr, lr_scheduler_kwargs: "min_lr_rate={min_lr_ratio|actor.min_lr_ratio|'0.1'}"}
  else: {lr_scheduler_type: "{}"}
min_lr_ratio actor.min_lr_ratio: {else: {}}
lr_warmup_ratio actor.lr_warmup_ratio: {else: {warmup_ratio: "{}"}}
max_norm actor.max_norm: {else: {max_grad_norm: "{}"}}
train.seed seed: {else: {seed: "{}"}}
model.gradient_checkpointing_enable actor.gradient_checkpointing_enable gradient_checkpointing: {else: {gradient_checkpointing: "{}"}}
ds.zero_stage zero_stage: {0: {}, 1: {sharding: zero1}, 2: {sharding: zero2}, 3: {sharding: zero3}}
ds.ring_attn_size ring_attn_size: {1: {}, else: {context_parallel_size: "{}"}}
vllm.tensor_parallel_size vllm_tensor_parallel_size: {1: {}, else: {tensor_parallel_size: "{}"}}
ds.adam_offload adam_offload: {false: {}, true: {optim_offload: true}}

# -------- preferences and rewards --------

model.beta beta: {else: {beta: "{}"}}
model.ipo_enable ipo: {false: {}, true: {loss_type: ipo}}
model.nll_loss_coef nll_loss_coef: {0: {}, else: {loss_type: "sigmoid,sft", loss_weights: "1,{}"}}
model.label_smoothing label_smoothing: {else: {label_smoothing: "{}"}}
algo.kl.init_coef init_kl_coef: {else: {kl_coef: "{!algo.kl.use_loss}{!use_kl_loss}{}", beta: "{?algo.kl.use_loss|?use_kl_loss}{}"}}
algo.kl.use_loss use_kl_loss algo.kl.horizon kl_horizon: {else: {}}
algo.kl.target kl_target: {else: {kl_target: "{}"}}
algo.kl.estimator kl_estimator: {k1: {}, note: "Hone uses the method's own KL estimator."}
algo.advantage.gamma gamma: {else: {gamma: "{}"}}
algo.advantage.lambd lambd: {else: {lam: "{}"}}
actor.eps_clip eps_clip: {else: {epsilon: "{}", cliprange: "{}"}}
actor.eps_clip_low_high eps_clip_low_high: {else: {epsilon: "{0}", epsilon_high: "{1}"}}
actor.entropy_coef entropy_loss_coef: {else: {entropy_coef: "{}"}}
algo.dynamic_filtering_enable dynamic_filtering: {else: {dynamic_sampling: "{}"}}
algo.dynamic_filtering_range dynamic_filtering_reward_range: {note: "dynamic_sampling replaces groups whose rewards are all equal."}
reward.normalize_enable normalize_reward: {else: {scale_rewards_running: "{}"}}
reward.stop_properly_penalty_coef: {else: "The reward soft_overlong_punishment penalises long completions."}
algo.advantage.is_correction_enable algo.advantage.is_correction_type algo.advantage.is_correction_threshold: {note: "Hone samples with the policy's own weights. With max_staleness above 0, importance_sampling_mode corrects for older weights."}

# -------- run --------

ckpt.output_dir save_path: {else: {out: "{}"}}
ckpt.save_steps save_steps: {-1: {save_strategy: no}, else: {save_steps: "{}"}}
ckpt.max_num max_ckpt_num: {else: {save_total_limit: "{}"}}
ckpt.load_enable load_checkpoint: {false: {}, note: "To continue a run, add resume: true."}
logger.logging_steps logging_steps: {else: {logging_steps: "{}"}}
eval.steps eval_steps: {-1: {}, else: {eval_steps: "{}"}}
eval.dataset eval_dataset: {else: {eval_data: "{}"}}
# the value may be an API key, which is not copied: the client of Weights & Biases reads WANDB_API_KEY
logger.wandb.key use_wandb: {false: {}, else: {report_to: wandb}}
logger.wandb.project wandb_project: {else: {project: "{}"}}
logger.wandb.run_name wandb_run_name: {else: {run_name: "{}"}}

# -------- what changes no result --------

ckpt.path ckpt_path ckpt.save_hf save_hf_ckpt logger.tensorboard_dir use_tensorboard ds.packing_samples packing_samples ds.attn_implementation flash_attn ds.enable_sleep ds.ring_attn_head_stride ring_head_stride ds.experts_implementation ref.num_nodes ref.num_gpus_per_node reward.num_nodes reward.num_gpus_per_node critic.num_nodes critic.num_gpus_per_node actor.num_nodes actor.num_gpus_per_node ref_num_nodes ref_num_gpus_per_node reward_num_nodes reward_num_gpus_per_node critic_num_nodes critic_num_gpus_per_node actor_num_nodes actor_num_gpus_per_node vllm.num_engines vllm_num_engines vllm.gpu_memory_utilization vllm_gpu_memory_utilization vllm.sync_backend vllm_sync_backend:
  else: {}
vllm.enforce_eager enforce_eager vllm.enable_sleep vllm_enable_sleep deepspeed_enable_sleep train.colocate_all colocate_all_models train.colocate_actor_ref train.colocate_critic_reward colocate_actor_ref train.dynamic_batch_enable use_dynamic_batch train.max_tokens_per_gpu rollout.max_tokens_per_gpu eval.temperature eval.n_samples_per_prompt:
  else: {}

# -------- not in Hone --------

data.image_key data.max_images_per_prompt actor.freeze_visual_encoder: {else: "Hone finds images in the column images, and freezes the vision tower by default (docs/data.md#images)."}
train.agent_func_path agent_func_path: {else: "Python functions cannot run here. Start the agent with environment: agent:COMMAND, or serve its environment by OpenEnv (docs/rewards.md#tools-and-environments)."}
train.async_enable async_train: {false: {}, true: {max_staleness: 1}}
train.partial_rollout_enable: {false: {}, note: "All tokens of a completion come from the same weights."}
