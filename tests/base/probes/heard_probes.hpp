#pragma once

#include <string>
#include <string_view>

#include "base/probes/probe.hpp"

namespace bv::test {

/// Listens to the probes of this thread while it exists.
struct heard_probes final : probe_listener {
  void on_probe(std::string_view name, probe_place /*place*/) override { names.append(name).append(";"); }

  std::string names;
  probe_scope scope{this};
};

}  // namespace bv::test
