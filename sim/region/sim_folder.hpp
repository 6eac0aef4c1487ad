#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "runtime/mirror/durable_cell.hpp"
#include "runtime/region/control/site_folder.hpp"
#include "sim/world/node_disk.hpp"

namespace bv::sim {

/// The data directory of a simulated node in a region. Its steps are durable at once and take no time. One thread.
class sim_folder final : public runtime::region::site_folder {
 public:
  /// Called before each step that changes the folder or opens the main store. `cell` is the one to be written, if any.
  /// An error fails the step.
  using step_hook = std::function<result<void>(const runtime::durable_cell* cell)>;

  /// The disks must outlive it.
  sim_folder(node_disk& main, node_disk& local, step_hook before_step)
      : main_(main), local_(local), before_step_(std::move(before_step)) {}

  runtime::durable_cell& cell(std::string_view name) override;
  result<storage::store> open_main() override;
  result<void> remove_derived() override;
  result<void> set_log_aside(std::string_view name) override;
  result<storage::store> open_local(bool replicated) override;
  result<void> remove_local() override;
  result<std::string> write_export(std::string_view name, const std::function<result<bytes>()>& next) override;

  /// Their contents, by name.
  [[nodiscard]] const std::map<std::string, bytes>& exports() const { return exports_; }

 private:
  class hooked_cell final : public runtime::durable_cell {
   public:
    explicit hooked_cell(const step_hook& before_write) : before_write_(before_write) {}
    result<std::optional<bytes>> read() override { return value_.read(); }
    result<void> write(bytes_view value) override;

   private:
    const step_hook& before_write_;
    runtime::memory_cell value_;
  };

  node_disk& main_;
  node_disk& local_;
  const step_hook before_step_;
  std::map<std::string, hooked_cell> cells_;
  std::set<std::string> logs_set_aside_;
  std::map<std::string, bytes> exports_;
};

}  // namespace bv::sim
