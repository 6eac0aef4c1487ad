#include "tools/server/node/telemetry/commit_meter.hpp"

namespace bv::tools {

void commit_meter::observe(const storage::commit_stats& so_far) {
  batches.observe(so_far.batches - last_.batches);
  records.observe(so_far.records - last_.records);
  write_us.observe(static_cast<std::uint64_t>(so_far.write_ns - last_.write_ns) / 1000);
  size_bytes.add(so_far.size_bytes - last_.size_bytes);
  flight_.note(
      runtime::flight_kind::fsync, duration(so_far.write_ns - last_.write_ns),
      {{}, "records: " + std::to_string(so_far.records - last_.records), so_far.size_bytes - last_.size_bytes});
  last_ = so_far;
}

void commit_meter::observe(const storage::background_work& done) {
  using kind = storage::background_work::kind;
  flight_.note(done.what == kind::flush        ? runtime::flight_kind::flush
               : done.what == kind::compaction ? runtime::flight_kind::compaction
                                               : runtime::flight_kind::write_stall,
               done.took, {{}, std::string(done.database), done.size_bytes});
}

}  // namespace bv::tools
