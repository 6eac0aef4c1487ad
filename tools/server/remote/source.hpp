#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "tools/server/node/config/program.hpp"
#include "tools/server/remote/catalog.hpp"

namespace bv::remote {

/// The table `[remote]`, and what it names: the domain `remote`, and a domain for each saga.
tools::domain_source source();

/// What `[remote]` says about the handlers themselves.
struct named_handlers {
  std::set<std::string> addresses;
  std::string manifest;  ///< the first file; empty if there is none
  std::chrono::milliseconds timeout;
};
named_handlers handlers_of(const tools::node_config& config);

/// A handler whose calls block until it has responded, as the simulator needs it.
struct synchronous_handler {
  std::function<std::shared_ptr<const runtime::aggregate_type>(std::shared_ptr<const handlers_contract>,
                                                               std::uint64_t revision)>
      make_type;
  /// Also sends the call's follow-ups. `digest`: of the manifest.
  std::function<result<void>(json_call, std::string_view digest)> call;
};

/// What source() loads, with `handler` in the place of the configured addresses.
result<tools::loaded_domains> load_synchronous(const tools::node_config& config, const synchronous_handler& handler);

/// The types that the handlers of a node use.
struct handler_types {
  std::vector<domain> domains;  ///< own the contracts
  catalog known;
  std::shared_ptr<const declared_types> declared;
};

/// Reads no manifest, because manifests are written from code that needs these types. Errors: those of the sources.
result<handler_types> load_handler_types(const tools::program& program, tools::node_config config);

}  // namespace bv::remote
