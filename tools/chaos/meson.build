# `bv chaos`: faults on real nodes, judged by the simulator's checkers.
own_sources += files(
  'chaos_command.cpp', 'chaos_report.cpp', 'chaos_run.cpp', 'fault_chooser.cpp', 'fault_injector.cpp',
  'judgement.cpp', 'node_logs.cpp', 'observed_state.cpp', 'policy_run.cpp', 'schedule.cpp', 'silences.cpp',
  'lab/delayed_wire.cpp', 'lab/network_lab.cpp', 'lab/small_disk.cpp',
  'region/drill.cpp', 'region/drill_command.cpp', 'region/drill_load.cpp', 'region/drill_report.cpp',
  'region/lost_commands.cpp', 'region/region_lab.cpp', 'region/wan_relay.cpp',
  'traffic/asker.cpp', 'traffic/customer.cpp', 'traffic/shop_requests.cpp', 'traffic/traffic.cpp',
)
