#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <utility>

#include "protocols/access/config/secrets.hpp"
#include "protocols/connector/registry.hpp"
#include "protocols/postgres/eraser.hpp"
#include "protocols/postgres/settings.hpp"

namespace bv::postgres {

/// What all connections of a node share. Threads: any.
struct database {
  database(const config::values& node, std::function<void(const error&)> warn)
      : config(node.of<settings>()),
        secrets(node.of<access::vault_settings>(), node.of<access::settings>().authority, std::move(warn)) {}

  const settings config;
  access::secrets secrets;
};

/// The connector of the table `[postgres.out.NAME]`. The contracts must outlive it. `erasures` is null if it
/// decrypts nothing.
connector::outgoing_declaration outgoing_connector(std::shared_ptr<database> target, const std::string& name,
                                                   std::span<const schema::aggregate_contract* const> contracts,
                                                   std::shared_ptr<const erasure_source> erasures);

}  // namespace bv::postgres
