#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.hpp"

namespace bv::cluster {

using milliseconds = std::chrono::milliseconds;

/// PEM files. They may be replaced while a node runs; each by a rename, so that nobody reads half of one.
struct certificate_files {
  std::string certificate;  ///< this node's
  std::string key;
  std::string authority;      ///< of the cluster's CA; several while one CA takes over from another
  std::string role = "node";  ///< that the certificates of both ends must have: "node" or "region"
};

/// What a node announces of its applications and settings.
struct announced_apps {
  std::optional<std::string> on = {};               ///< separated by commas; nothing: the program's default
  std::vector<std::string> reserved_names = {};     ///< see Hello in links.capnp
  std::vector<std::uint64_t> setting_digests = {};  ///< likewise
  friend bool operator==(const announced_apps&, const announced_apps&) = default;
};

/// How a node's links behave. Every bound has its name here.
struct link_options {
  std::string listen = "127.0.0.1:9100";  ///< HOST:PORT; port 0 takes a free one
  std::optional<certificate_files> certificates;
  std::string name;  ///< whose node the certificate must be for, if that is known before the start
  /// No TLS: whoever reaches the port can be any node. Only without `certificates`.
  bool insecure = false;
  /// What stored events and states say to this node (schema::told::meanings, encoded). Who reads them as
  /// something else is kept away. Empty: that is not compared.
  bytes meanings;
  announced_apps apps;
  /// Called on the links' thread before a link is used, and after it has ended. May be empty.
  std::function<void(const std::string& node, const announced_apps& apps, bool is_up)> on_peer;
  /// False: links behave like those of releases before CAF carried them. For tests of rolling upgrades.
  bool offers_caf = true;

  std::size_t queue_bytes_max = std::size_t{64} << 20;  ///< of frames that wait for one link; beyond: send() says false
  std::size_t queue_frames_max = 65'536;

  milliseconds ping_interval{500};        ///< between heartbeats; give it to basp::load_middleman() too
  milliseconds link_timeout{2'000};       ///< silent for so long: the link has ended
  milliseconds handshake_timeout{3'000};  ///< from connecting, or being connected to, until both are introduced
  milliseconds linger_timeout{1'000};     ///< for the other end to read a refusal, or the last frames
  milliseconds backoff_min{50};           ///< before an address is dialed again; doubles up to:
  milliseconds backoff_max{2'000};
  /// Before an address is dialed again that led to a node with which there is a link by another address.
  milliseconds spare_retry{30'000};

  std::size_t handshakes_max = 64;     ///< strangers at a time; one more and the longest there must go
  std::size_t connections_max = 1024;  ///< that were accepted, strangers and nodes; one more is closed at once

  milliseconds certificates_checked_every{10'000};  ///< whether the files have changed
  milliseconds same_note_after{60'000};             ///< what was logged of a peer is not logged again before
};

}  // namespace bv::cluster
