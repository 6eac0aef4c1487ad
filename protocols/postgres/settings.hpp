#pragma once

#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "base/config/table.hpp"
#include "protocols/connector/settings.hpp"

namespace bv::postgres {

/// One table `[postgres.out.NAME]`. It has no envelope.
struct sink_settings {
  connector::outgoing_settings common{.start = connector::start_position::beginning};
  std::string schema = "bitvelocity";
};

/// The table `[postgres]`.
struct settings {
  config::listen_address server;                      ///< port 0: none
  std::vector<config::listen_address> standbys = {};  ///< tried in order if `server` accepts no writes
  std::string database, username;
  std::string password;  ///< where it is (access::parse_secret_place); may be empty with a certificate
  bool tls = false;
  bool verify_host = true;  ///< false: any certificate of `authority` is accepted
  bool insecure = false;    ///< allows plaintext to another machine
  std::string authority, certificate, key;
  std::chrono::milliseconds timeout{30'000};  ///< for connecting to one server, and for each statement
  std::map<std::string, sink_settings> sinks;
};

/// The message of its error does not repeat a URL, which may contain a password.
result<config::listen_address> parse_server(std::string_view text);

config::table table();

}  // namespace bv::postgres
