subdir('replication')
subdir('common')

# Alone, so that a program can link another answer: an earlier version of this one (tests/e2e).
feature_level_lib = static_library('feature_level', 'cluster/feature_level.cpp', dependencies: schema_dep)
# Alone, so that the client library has it without the rest.
log_cursor_lib = static_library('log_cursor', 'log/log_cursor.cpp', dependencies: schema_dep)

runtime_sources = files(
  'time/clock_supervisor.cpp', 'time/clock_votes.cpp', 'time/supervised_clock.cpp', 'time/system_clock.cpp',
  'flight_recorder.cpp', 'mailed_actor.cpp', 'metrics.cpp', 'random.cpp', 'send_all.cpp',
  'user_code.cpp',
  'cluster/bootstrap.cpp', 'cluster/ephemeral_channel.cpp', 'cluster/features.cpp', 'cluster/heartbeat.cpp',
  'cluster/level_watch.cpp', 'cluster/members_evolve.cpp',
  'cluster/members.cpp', 'cluster/membership.cpp', 'cluster/placement.cpp', 'cluster/replica_reconciler.cpp',
  'entities/companion.cpp', 'entities/entity.cpp', 'entities/live_entities.cpp', 'entities/remembered.cpp',
  'entities/decided_events.cpp', 'entities/deletion.cpp', 'entities/remote_type.cpp', 'entities/upcast.cpp',
  'integrity/log_check.cpp', 'integrity/log_integrity.cpp', 'integrity/replica_verifier.cpp',
  'node/node_integrity.cpp', 'replicas/shard_replica_quarantine.cpp',
  'inspection/stored_reads.cpp', 'partial/deferred_reads.cpp', 'stored_data/replica_reports.cpp',
  'node/expiry/retention_runner_remote.cpp',
  'inspection/inspector.cpp', 'inspection/past.cpp', 'inspection/trace_search.cpp',
  'log/event_kinds.cpp', 'log/event_log.cpp', 'log/event_window.cpp', 'log/log_thread.cpp',
  'log/recent_batches.cpp', 'log/retention.cpp', 'node/retention_pass.cpp',
  'node/expiry/retention_runner_expiry.cpp', 'stored_data/expiry_pass.cpp', 'stored_data/key_expiry.cpp',
  'stored_data/erasure_pass.cpp', 'stored_data/upcasting_log.cpp',
  'log/deployments.cpp', 'log/served_projection.cpp', 'log/subscription_runner.cpp',
  'mirror/cut_applier.cpp', 'mirror/log_mirror.cpp', 'mirror/log_mirror_worker.cpp', 'mirror/log_roles.cpp',
  'mirror/mirror_cut.cpp', 'mirror/node_source.cpp', 'mirror/replica_calls.cpp',
  'node/node_roles.cpp', 'order/commit_listener.cpp',
  'node/cluster_sight.cpp', 'node/committed_log.cpp', 'node/facts_rounds.cpp', 'node/kinds_index.cpp',
  'node/membership_keeper.cpp', 'node/node.cpp', 'node/node_end.cpp', 'node/node_metrics.cpp', 'node/node_spawn.cpp',
  'node/retention_runner.cpp', 'node/router.cpp', 'node/scheduler.cpp', 'node/time_closer.cpp',
  'order/commit_order.cpp', 'progress/read_barrier.cpp', 'order/stamp_tracker.cpp',
  'order/stamp_bound.cpp', 'order/stored_stamps.cpp',
  'progress/dormant_cursors.cpp', 'read_models/consistent_query.cpp', 'read_models/control.cpp', 'read_models/projection_runner.cpp',
  'read_models/members_projection.cpp', 'read_models/membership_periods.cpp', 'read_models/retractions_projection.cpp',
  'shard_rows/fetched_rows.cpp', 'shard_rows/gathered_view.cpp', 'shard_rows/row_request.cpp',
  'shard_rows/row_service.cpp', 'shard_rows/served_shards.cpp', 'shard_rows/table_shards.cpp', 'shard_rows/tagged_rows.cpp',
  'read_models/page_rows.cpp', 'read_models/row_buffer.cpp',
  'read_models/projection_track.cpp', 'read_models/resumptions.cpp', 'read_models/stamp_merge.cpp',
  'replicas/cluster_survey.cpp', 'turns/delayed_actions.cpp', 'replicas/facts_watch.cpp',
  'replicas/heartbeat_timer.cpp', 'replicas/request_forwarder.cpp', 'replicas/shard_actor.cpp',
  'replicas/shard_links.cpp', 'replicas/shard_links_admission.cpp', 'replicas/shard_member.cpp',
  'replicas/shard_replica.cpp', 'replicas/commit_notices.cpp',
  'replicas/shard_replica_follow.cpp', 'replicas/shard_replica_lead.cpp', 'replicas/shard_replica_repair.cpp',
  'shards/commit_pipeline.cpp', 'shards/committed_reads.cpp', 'shards/companion_host.cpp',
  'shards/remote_handlers.cpp', 'shards/shard.cpp', 'shards/shard_commit.cpp', 'shards/shard_flight.cpp',
  'shards/shard_log.cpp', 'shards/shard_record.cpp', 'shards/shard_remote.cpp', 'shards/shard_repeats.cpp',
  'shards/shard_states.cpp', 'shards/shard_time.cpp', 'shards/shard_waits.cpp', 'shards/wake_schedule.cpp',
  'shards/rule_revisions.cpp', 'shards/shard_memory.cpp', 'shards/shard_revisions.cpp', 'shards/shard_rules.cpp',
  'replicas/clock_leadership.cpp', 'replicas/brief_mail.cpp', 'shards/shard_inline.cpp', 'turns/inline_actor.cpp',
  'turns/executors.cpp', 'turns/run_queue.cpp',
  'partial/call_exchange.cpp', 'partial/event_coding.cpp', 'partial/feed_source.cpp', 'partial/feed_subscriber.cpp',
  'partial/feed_tail.cpp', 'partial/remote_reads.cpp', 'partial/remote_views.cpp', 'partial/shard_calls.cpp',
  'node/feeds/committed_log_feeds.cpp', 'node/feeds/membership_keeper_spread.cpp', 'node/feeds/node_feeds.cpp',
  'replicas/feeds/shard_member_feed.cpp', 'replicas/feeds/shard_replica_drop.cpp',
  'tracing/command_spans.cpp', 'tracing/span.cpp', 'tracing/tracer.cpp',
)
runtime_lib = static_library('runtime', replication_sources, runtime_sources,
  link_with: [feature_level_lib, log_cursor_lib], dependencies: [storage_dep, raft_dep, caf_dep])
runtime_dep = declare_dependency(link_with: runtime_lib, dependencies: storage_dep)

# Regions and the remote log reader. No command of a primary passes through them.
region_sources = files(
  'region/prepare.cpp', 'region/site.cpp', 'region/link/peers.cpp', 'region/link/process_gate.cpp',
  'region/control/controller.cpp', 'region/control/controller_roles.cpp', 'region/control/decision.cpp',
  'region/control/lost_export.cpp', 'region/control/operations.cpp', 'region/control/record.cpp',
  'region/control/lost_revocations.cpp', 'region/control/situation.cpp', 'region/control/status.cpp',
  'region/merge/backlog.cpp', 'region/merge/import_record.cpp', 'region/merge/importer.cpp',
  'region/merge/local_decisions.cpp', 'region/merge/merger.cpp', 'region/merge/outbox_log.cpp',
  'region/merge/outbox_types.cpp', 'region/merge/turn_claims.cpp', 'region/merge/backlog_importer.cpp',
  'region/merge/import_search.cpp', 'region/merge/outbox_retention.cpp',
  'remote_log/reader.cpp', 'remote_log/source.cpp',
  'region/follow/follow_status.cpp', 'region/follow/follower.cpp', 'region/follow/forwarding_gateway.cpp',
  'region/follow/log_exchange.cpp', 'region/follow/source_choice.cpp',
)
region_dep = declare_dependency(dependencies: runtime_dep,
  link_with: static_library('region', region_sources, cpp_args: cold, dependencies: [runtime_dep, caf_dep]))
