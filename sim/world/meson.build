# CAF's scheduler by hand: the runtime's tests use it too.
sim_turns_lib = static_library('sim_turns', 'actor_turns.cpp', include_directories: root_inc, dependencies: [runtime_dep, caf_dep])
sim_turns_dep = declare_dependency(link_with: sim_turns_lib, include_directories: root_inc, dependencies: [runtime_dep, caf_dep])

sim_world_lib = static_library('sim_world',
  'batch_records.cpp', 'event_heap.cpp', 'network.cpp', 'newcomer.cpp', 'node_disk.cpp', 'processor_endpoint.cpp',
  'replica_book.cpp', 'sim_links.cpp', 'sim_node.cpp', 'sim_node_sight.cpp', 'virtual_time.cpp', 'world.cpp',
  'disk/exact_derived.cpp', 'disk/paced_journal.cpp',
  include_directories: root_inc,
  dependencies: [sim_plan_dep, sim_trace_dep, sim_turns_dep])
sim_world_dep = declare_dependency(link_with: sim_world_lib, include_directories: root_inc,
  dependencies: [sim_plan_dep, sim_trace_dep, sim_turns_dep])
