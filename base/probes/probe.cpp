#include "base/probes/probe.hpp"

#include <mutex>
#include <set>

namespace bv {
namespace {

struct probe_names {
  std::mutex mutex;
  std::set<std::string, std::less<>> names;
};

/// A local static, because probes are declared while other globals are being initialized.
probe_names& all_probe_names() {
  static probe_names all;
  return all;
}

}  // namespace

bool declare_probe(std::string_view name) noexcept {
  auto& all = all_probe_names();
  const std::lock_guard lock(all.mutex);
  if (!name.empty() && all.names.size() < probes_max) all.names.emplace(name);
  return all.names.contains(name);
}

std::vector<std::string> declared_probes() {
  auto& all = all_probe_names();
  const std::lock_guard lock(all.mutex);
  return {all.names.begin(), all.names.end()};
}

}  // namespace bv
