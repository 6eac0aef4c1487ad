#pragma once

#include <cstdint>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "protocols/cluster/certificates/certificate_facts.hpp"
#include "protocols/cluster/channel/options.hpp"
#include "runtime/cluster/interconnect.hpp"

namespace bv::cluster {

/// A node as it introduces itself: its hello, which of its lives this is, and what stored events say to it.
struct introduction {
  runtime::node_hello hello;
  std::uint64_t instance = 0;
  std::uint64_t meaning = 0;  ///< hash of its meanings; 0: it does not say
  bytes meanings;             ///< encoded schema::told::meanings; only if it was dialed by a node with another hash
  bytes caf_node = {};        ///< its CAF node id, encoded; empty if it does not offer BASP
  announced_apps apps = {};
  friend bool operator==(const introduction&, const introduction&) = default;
};

bytes encode_hello(const introduction& of);
/// Errors: `hello_malformed`.
result<introduction> decode_hello(bytes_view data);

/// What the other end is told. The message is cut to what the contract takes.
bytes encode_refusal(const error& why);
/// The error, worded as the other end's. One that can't be read is `refusal_malformed`.
error decode_refusal(bytes_view data);

/// Whether the other end may be who it says, apart from what the listener thinks.
/// `certificate`: null where links are insecure. Errors: `own_address` (this very process),
/// `node_id_taken` (another process with this node's id), and those of check_certificate().
result<void> check_introduction(const introduction& other, const introduction& self,
                                const certificate_facts* certificate, std::string_view role = node_role);

/// Whether both read what is stored as the same; either may know more members, as while a cluster is being
/// upgraded. True if the other one does not tell its meanings. `meanings`: this node's. Error
/// `contract_changed`, with what would be misread.
result<void> check_meanings(const introduction& other, const introduction& self, bytes_view meanings);

}  // namespace bv::cluster
