# Keys of TRL, transformers, accelerate, the alignment handbook, open-r1 and SimPO's scripts that have another name or
# meaning in Hone. The class Dialect describes the form. If two keys set the same one of Hone, the later one in this file
# wins. TrlKeysTest checks all fields of TRL's classes.

# -------- model --------

torch_dtype dtype:
  auto: {dtype: auto}
  float32: {dtype: fp32}
  bfloat16: {dtype: bf16}
  float16: {dtype: fp16}
  fp16: {dtype: fp16}
  half: {dtype: fp16}
bf16: {true: {dtype: bf16}, false: {dtype: fp32}}
fp16: {false: {}, true: {dtype: fp16}}
bf16_full_eval fp16_full_eval: {false: {}, note: "Evaluation uses the same dtype as training."}
tf32: {false: {}, note: "dtype sets the precision of matrix products; bf16 is faster than tf32."}
use_cpu no_cuda: {false: {}, true: {device: cpu}}
attn_implementation use_flash_attention_2: {else: {}}
model_revision: {main: {}, else: {model: "{model}@{}"}}
model_code_revision: {else: {}}
trust_remote_code: {false: {}, note: "No code from a model's folder is run; docs/families.md lists the supported families."}
model_init_kwargs ref_model_init_kwargs: {else: "Write dtype, device and similar options as top-level keys."}
teacher_model_init_kwargs: {else: "Write teacher_dtype and teacher_quantisation as top-level keys."}
tokenizer_name tokenizer_name_or_path: {else: "The tokenizer is the one in the model's folder: put its files there."}
use_cache cache_implementation: {else: {}}
is_encoder_decoder: {else: {}}
cast_lm_head_to_fp32: {false: {}, note: "Log-probs are always summed up in float32."}

# -------- adapter --------

use_peft: {false: {}, true: {train_mode: lora, lora_target_modules: "re:.*[.](q_proj|v_proj|c_attn|query_key_value|qkv_proj|Wqkv|query|value|q|v)"}}
load_in_8bit: {false: {}, true: {train_mode: qlora, quantisation: int8}}
load_in_4bit: {false: {}, true: {train_mode: qlora, quantisation: nf4, double_quant: false}}
init_lora_weights: {true: {init_lora_weights: "true"}}
lora_task_type bnb_4bit_quant_storage bnb_4bit_compute_dtype: {else: {}}
lora_target_parameters: {else: "Name modules, in lora_target_modules."}
model_adapter_name ref_adapter_name: {else: "The reference model is the policy with its adapter disabled. To continue from a saved adapter, set adapter."}

# -------- data --------

dataset_config: {default: {}, else: {data: "{data}:{}/{dataset_train_split|'train'}"}}
dataset_train_split: {train: {}, else: {data: "{data}:<{dataset_config!default}/>{}"}}
dataset_test_split: {test: {}, else: {eval_data: "{data}:<{dataset_config!default}/>{}", load_best_model_at_end: false}}
datasets dataset_mixture.datasets:
  rows:
    data:
      - "<{data_dir}/>{data_files}<(share={weight!1.0})>"
      - "{path|id}:<{data_dir|name!default|config!default}/>{split|'train'}<(share={weight!1.0})>"
      - "{}"
  else: {data: "{}"}
test_split_size dataset_mixture.test_split_size: {else: {eval_split: "{}", load_best_model_at_end: false}}
dataset_mixture.seed: {else: {}}
dataset_mixer:
  pairs:
    data: "{key}:{dataset_splits~train|'train'}<(share={value!1.0})>"
    eval_data: "{key}:{dataset_splits~test}"
    load_best_model_at_end: false
dataset_splits: {else: {}}
dataset_configs: {else: "Name each data set with its configuration: data: ['org/name:CONFIG/SPLIT(share=0.5)', …]."}
dataset_prompt_column: {prompt: {}, else: {prompt_field: "{}"}}
datasets.columns dataset_mixture.datasets.columns: {else: {}}
streaming: {false: {}, note: "Rows are read once and kept as tokens."}
dataset_streaming: {false: {}, note: "Rows are read once and kept as tokens."}
dataset_kwargs dataset_num_proc dataset_batch_size preprocessing_num_workers: {note: "Rows are read and encoded once, before the first step."}
max_length max_seq_length: {null: {max_length: 16777216}}
max_prompt_length: {note: "Prompts are not truncated; max_length limits the whole row."}
max_completion_length max_target_length: {else: "Completions are never truncated; max_length limits the whole row."}
pad_token padding_value pad_to_multiple_of padding_free label_pad_token_id: {false: {}, auto: {}, 0: {}, -100: {}, note: "Rows are concatenated, never padded."}
eos_token: {note: "A reply ends with the token that the chat template writes; a plain text with that of the model's tokenizer_config.json."}
packing_strategy: {ffd: {packing_strategy: bfd}}
eval_packing: {false: {}, note: "Packing does not change the loss of a held-out row."}
remove_unused_columns label_names length_column_name: {else: {}}
train_sampling_strategy:
  random: {}
  sequential: {shuffle_dataset: false}
  group_by_length: {}
  else: Write shuffle_dataset, true or false.
group_by_length: {else: {}}
train_on_last_step_only: {false: {}, else: "Every step that has a label is learned; leave the other labels out of the data."}
data_seed: {else: "One seed controls the row order and all other randomness: set seed."}
dataloader_drop_last: {false: {}, note: "The last rows of an epoch make a smaller step, whose loss is the mean over its own tokens."}
dataloader_num_workers dataloader_prefetch_factor dataloader_persistent_workers dataloader_pin_memory dataloader_in_order dataloader_multiprocessing_context:
  0: {}
  true: {}
  false: {}
  note: Rows are tokenized into memory before the first step, so no workers are needed.

# -------- steps --------

optim:
  adamw_hf: &adamw {optim: adamw}
  adamw_torch_xla: *adamw
  adamw_torch_npu_fused: *adamw
  adamw_apex_fused: *adamw
  paged_adamw: *adamw
  paged_adamw_32bit: *adamw
  adamw_torch_8bit: {optim: adamw_8bit}
  paged_lion_32bit: {optim: lion}
  rmsprop_bnb: &rmsprop {optim: rmsprop}
  rmsprop_bnb_32bit: *rmsprop
  adamw_torch_4bit: &bits "Only adamw_8bit keeps its state in fewer bits; optim_offload moves that of any optimizer off the device."
  lion_8bit: *bits
  paged_lion_8bit: *bits
  rmsprop_bnb_8bit: *bits
optim_args optim_target_modules: {else: "Options of optimizers are top-level keys: adam_beta1, adam_beta2, adam_epsilon, momentum."}
lr_scheduler_type:
  reduce_lr_on_plateau: &schedule "Schedules depend only on the step; the closest are cosine_with_min_lr and warmup_stable_decay."
  cosine_warmup_with_min_lr: *schedule
  greedy: *schedule
activation_checkpointing_kwargs gradient_checkpointing_kwargs gradient_checkpointing_use_reentrant: {else: {}}
auto_find_batch_size: {false: {}, note: "Steps are cut into micro-batches that fit the memory, for the same result."}
torch_compile torch_compile_backend torch_compile_mode use_liger_kernel use_liger_loss liger_kernel_config: {false: {}, note: "Fused kernels are always on."}
torch_empty_cache_steps skip_memory_metrics debug ignore_bias_buffers full_determinism: {else: {}}
average_tokens_across_devices include_num_input_tokens_seen: {else: {}}
deepspeed deepspeed_config_file fsdp fsdp_config parallelism_config accelerator_config accelerate_config use_deepspeed use_fsdp:
  false: {}
  single_gpu: {}
  note: "Hone needs no such file: `hone launch --devices N` starts a run on several devices, and sharding (zero1, zero2 or zero3) spreads a model over them."
num_processes:
  1: {}
  else: {gradient_accumulation_steps: "= {gradient_accumulation_steps|'1'} * {}"}
num_machines machine_rank main_process_ip main_process_port main_process_address gpu_ids mixed_precision dynamo_backend multi_gpu ddp_backend ddp_broadcast_buffers ddp_bucket_cap_mb ddp_find_unused_parameters ddp_static_graph ddp_timeout local_rank world_size:
  else: {}
zero_stage: {0: {}, 1: {sharding: zero1}, 2: {sharding: zero2}, 3: {sharding: zero3}}
ds3_gather_for_generation: {else: {}}

# -------- checkpoints, evaluation and logging --------

save_strategy: {best: {save_strategy: "no"}, false: {save_strategy: "no"}}
eval_strategy evaluation_strategy: {false: {eval_strategy: "no"}}
logging_strategy: {false: {logging_strategy: "no"}}
do_train do_eval do_predict: {else: {}}
logging_first_step logging_nan_inf_filter: {else: {}}
per_device_eval_batch_size eval_accumulation_steps eval_do_concat_batches eval_use_gather_object batch_eval_metrics prediction_loss_only include_for_metrics: {else: {}}
eval_delay: {0: {}, 0.0: {}, else: "Evaluations begin with the first epoch, or the first eval_steps."}
metric_for_best_model: {loss: {}, eval_loss: {}}
save_only_model: {false: {}, note: "Checkpoints include the optimizer state, so that a run can resume; save_strategy no writes only the last."}
save_safetensors save_on_each_node enable_jit_checkpoint: {else: {}}
ignore_data_skip restore_callback_states_from_checkpoint: {false: {}, note: "A resumed run always restores its exact state and position in the data."}
push_to_hub: {false: {}, later: "the model was not uploaded; hone push {out}/model {hub_model_id|'org/name'} does it"}
hub_model_id hub_strategy hub_token hub_private_repo hub_always_push hub_revision hub_model_revision push_to_hub_revision push_to_hub_model_id push_to_hub_organization push_to_hub_token: {else: {}}
trackio_space_id trackio_bucket_id trackio_static_space_id wandb_entity wandb_run_group: {else: {}}
wandb_project: {else: {project: "{}"}}
logging_dir: {note: "TensorBoard files are written to out."}
disable_tqdm log_level log_level_replica log_on_each_node: {else: {}}

# -------- preferences --------

label_smoothing_factor: {0: {}, 0.0: {}, else: "Methods that support it call it label_smoothing."}
precompute_ref_log_probs precompute_ref_batch_size: {false: {}, note: "The reference model's log-probs are always computed once and cached."}
generate_during_eval: {false: {}, note: "The report shows completions before and after training; samples sets their number."}
prompt_sample_size: {1024: {}, note: "All prompts are compared."}
force_use_ref_model: {else: {}}
sync_ref_model: {false: {}, else: "This method does not update the reference model; hone dpo can. ref_model selects another reference model."}
ref_model_mixup_alpha ref_model_sync_steps: {else: {}}
gamma_beta_ratio: {else: {simpo_gamma: "= {} * {beta|'2'}"}}

# -------- sampled completions --------

steps_per_generation: {else: {num_mini_batches: "= {} / {gradient_accumulation_steps|'1'}"}}
generation_batch_size: {else: {num_mini_batches: "= {} / {per_device_train_batch_size|'8'} / {gradient_accumulation_steps|'1'}"}}
total_episodes: {else: "Write max_steps: total_episodes / (per_device_train_batch_size * gradient_accumulation_steps)."}
batch_size micro_batch_size: {else: {per_device_train_batch_size: "{}"}}
mini_batch_size local_batch_size local_mini_batch_size num_total_batches: {note: "It follows from per_device_train_batch_size, gradient_accumulation_steps and num_mini_batches."}
local_rollout_forward_batch_size: {else: {}}
num_generations_eval: {1: {}, else: "Held-out prompts are answered once."}
repetition_penalty: {1: {}, 1.0: {}, else: "Completions are sampled from the policy's own distribution; the reward repetition_penalty discourages repetition."}
generation_kwargs: {else: "Write temperature, top_p, top_k, min_p, min_new_tokens and stop_strings as top-level keys."}
stop_token: {eos: {}, else: "A completion ends with the model's end token; add other endings with stop_strings."}
stop_token_id: {else: "A completion ends with the model's end token; add other endings with stop_strings."}
sft_model_path: {else: {model: "{}<{?model}>", num_iterations: 4, temperature: 0.7}}
reward_funcs reward:
  each:
    accuracy_reward: &accuracy numeric_match(fact=solution)
    accuracy: *accuracy
    reasoning_accuracy_reward: *accuracy
    think_format_reward: think_format
    format: format_tags
    get_soft_overlong_punishment: soft_overlong_punishment(max_completion_len=1280,soft_punish_cache=256)
    soft_overlong_punishment: soft_overlong_punishment(max_completion_len=1280,soft_punish_cache=256)
    cosine: cosine_scaled(fact=solution)
    repetition_penalty: repetition_penalty(ngram_size=3,max_penalty=-1)
scale_rewards: {true: {scale_rewards: group}, false: {scale_rewards: none}}
loss_type: {chunked_nll: {loss_type: nll}, nll: {}, sigmoid: {}, else: "This method has one form of its loss."}
multi_objective_aggregation: {sum_then_normalize: {}, else: "Only GRPO and its relatives can normalise each reward before the sum."}
use_adaptive_entropy: {false: {}, else: "The weight of the entropy bonus is constant: entropy_coef."}
entropy_coef_min entropy_coef_max entropy_coef_delta entropy_target: {else: {}}
max_tool_calling_iterations: {else: "Tools come from the setting environment. Limit its episodes with max_turns: this value plus 1 for the final reply."}
log_completions_hub_repo log_unique_prompts log_multimodal num_completions_to_print num_sample_generations wandb_log_unique_prompts:
  true: {}
  false: {}
  10: {}
  note: rollouts.jsonl holds every completion with its rewards.
use_vllm use_transformers_continuous_batching use_transformers_paged: {false: {}, note: "Hone generates completions itself, in batches, with the policy's own weights."}
vllm_structured_outputs_regex vllm_guided_decoding_regex: {else: "Sampling is not constrained; use the reward regex to encourage a format."}
transformers_continuous_batching_config vllm_mode vllm_model_impl vllm_device vllm_dtype vllm_enable_prefix_caching vllm_enable_sleep_mode vllm_server_base_url vllm_server_host vllm_server_port vllm_server_timeout vllm_group_port vllm_gpu_memory_utilization vllm_max_model_length vllm_max_model_len vllm_importance_sampling_correction vllm_importance_sampling_mode vllm_importance_sampling_cap vllm_importance_sampling_clip_max vllm_importance_sampling_clip_min: {else: {}}

# -------- tools whose files are sections --------

reward_fn datapool env alg train_evaluation: {pairs: "Files of RL4LMs are not converted. `hone ppo` learns from the same tasks: name model, data and reward, as docs/training.md#settings shows."}
train method tokenizer scheduler optimizer: {pairs: "Files of trlX are not converted. `hone ppo` and `hone ilql` are its methods: write seq_length as max_length, batch_size as per_device_train_batch_size, and a rule as reward."}
