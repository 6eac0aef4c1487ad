counter_contract = custom_target('counter.capnp', input: 'counter.capnp', output: contract_outputs,
  command: contract_command, depends: capnpc_bv)
purse_contract = custom_target('purse.capnp', input: 'purse.capnp', output: contract_outputs,
  command: contract_command, depends: capnpc_bv)

unit_tests += {'runtime': {'program': 'runtime', 'suite': 'runtime', 'timeout': 120,
  'sources': files('clock_test.cpp', 'counter.cpp', 'flight_recorder_test.cpp', 'mailed_actor_test.cpp', 'member_world.cpp',
    'metrics_test.cpp', 'random_test.cpp', 'send_all_test.cpp', 'shard_world.cpp', 'user_code_test.cpp', 'shards/shard_rules_test.cpp',
    'entities/aggregate_test.cpp', 'entities/entity_test.cpp', 'entities/remembered_test.cpp', 'log/event_window_test.cpp',
    'partial/call_coding_test.cpp',
    'log/followers_test.cpp', 'log/log_cursor_test.cpp', 'log/log_thread_test.cpp', 'log/recent_batches_test.cpp',
    'log/retention_test.cpp', 'cluster/features_test.cpp', 'cluster/bootstrap_test.cpp', 'cluster/members_test.cpp',
    'cluster/placement_test.cpp', 'cluster/membership_test.cpp', 'cluster/replica_reconciler_test.cpp', 'cluster/standstill_test.cpp',
    'time/clock_supervisor_test.cpp', 'cluster/placement_zones_test.cpp',
    'cluster/ephemeral_channel_test.cpp', 'shards/committed_reads_test.cpp', 'shards/companion_host_test.cpp',
    'shards/shard_remote_test.cpp', 'shards/shard_repeats_test.cpp', 'shards/shard_test.cpp', 'shards/shard_memory_test.cpp',
    'shards/shard_time_test.cpp', 'shards/shard_values_test.cpp', 'shards/shard_waits_test.cpp', 'shards/wake_schedule_test.cpp',
    'replicas/cluster_survey_test.cpp', 'turns/delayed_actions_test.cpp', 'replicas/facts_watch_test.cpp',
    'replicas/forwarder_leaders_test.cpp', 'replicas/moved_members_test.cpp', 'replicas/heartbeat_timer_test.cpp',
    'replicas/request_forwarder_test.cpp', 'replicas/shard_level_test.cpp', 'replicas/shard_links_test.cpp',
    'replicas/shard_member_test.cpp', 'replicas/shard_replica_repair_test.cpp', 'replicas/shard_replica_test.cpp',
    'replicas/shard_role_test.cpp', 'node/cluster_sight_test.cpp', 'node/copied_node_test.cpp', 'node/facts_rounds_test.cpp',
    'node/node_end_test.cpp', 'node/node_test.cpp', 'node/committed_log_test.cpp', 'node/kinds_index_test.cpp',
    'node/membership_keeper_test.cpp', 'node/scheduler_test.cpp', 'tracing/command_spans_test.cpp', 'tracing/tracer_test.cpp',
    'turns/request_slices_test.cpp',
    'shard_of_test.cpp', 'turns/executors_test.cpp', 'turns/run_queue_test.cpp', 'turns/inline_actor_test.cpp')}}

unit_tests += {'read models': {'program': 'runtime', 'suite': 'runtime', 'timeout': 120,
  'sources': files('order/causal_order_test.cpp', 'order/commit_order_test.cpp', 'order/stamp_tracker_test.cpp',
    'order/background_interval_test.cpp', 'order/stamp_bound_test.cpp',
    'progress/read_barrier_test.cpp', 'progress/dormant_cursors_test.cpp', 'read_models/consistent_query_test.cpp',
    'shard_rows/gathered_view_test.cpp',
    'read_models/read_models_test.cpp', 'read_models/row_buffer_test.cpp', 'stored_data/erasure_pass_test.cpp',
    'stored_data/expiry_pass_test.cpp', 'stored_data/purse_world.cpp', 'stored_data/upcasting_log_test.cpp')}}

unit_tests += {'regions': {'program': 'runtime', 'suite': 'runtime', 'timeout': 120,
  'sources': files('region/merge/backlog_test.cpp', 'region/merge/merger_test.cpp', 'region/prepare_test.cpp',
    'region/control/rules_test.cpp', 'region/link/peers_test.cpp', 'region/link/process_gate_test.cpp',
    'region/follow/log_exchange_test.cpp',
    'region/follow/source_choice_test.cpp', 'mirror/log_mirror_test.cpp', 'mirror/log_roles_test.cpp')}}

unit_tests += {'integrity': {'program': 'runtime', 'suite': 'runtime', 'timeout': 120,
  'sources': files('integrity/log_check_test.cpp', 'integrity/replica_verifier_test.cpp')}}

unit_tests += {'feeds': {'program': 'runtime', 'suite': 'runtime', 'timeout': 120,
  'sources': files('partial/call_exchange_test.cpp', 'partial/feed_test.cpp', 'partial/remote_subscription_test.cpp')}}
