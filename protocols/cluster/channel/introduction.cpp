#include "protocols/cluster/channel/introduction.hpp"

#include "base/schema/cluster/links.hpp"
#include "base/schema/cluster/meanings.hpp"
#include "base/schema/evolution/stored_meaning.hpp"
#include "protocols/cluster/channel/credentials.hpp"
#include "protocols/cluster/channel/frame.hpp"

namespace bv::cluster {
namespace {

constexpr std::size_t code_bytes_max = 64, message_bytes_max = 1000;

/// As the contract wants it: short, and one line in a log.
std::string presentable(std::string text, std::size_t size_max) {
  for (auto& c : text)
    if (const auto byte = static_cast<unsigned char>(c); byte < 0x20 || byte >= 0x7f) c = '?';
  if (text.size() > size_max) text.resize(size_max);
  return text;
}

}  // namespace

bytes encode_hello(const introduction& of) {
  encoded::hello said;
  said.node = of.hello.node.value;
  said.instance = of.instance;
  said.cluster = of.hello.cluster;
  said.name = of.hello.name;
  said.address = of.hello.address;
  said.feature_level = of.hello.feature_level;
  said.members_version = of.hello.members_version;
  said.has_log = of.hello.has_log;
  said.part_number = of.hello.part.number;
  said.part_count = of.hello.part.count;
  said.part_fingerprint = of.hello.part.fingerprint;
  said.part_term = of.hello.part.term.value;
  said.zone = of.hello.zone;
  said.meaning = of.meaning;
  said.meanings = of.meanings;
  said.caf_node = of.caf_node;
  said.apps = of.apps.on;
  said.reserved_names = of.apps.reserved_names;
  said.setting_digests = of.apps.setting_digests;
  // They only lead to warnings, so they must not make the peer reject the hello for its size.
  if (encoded::encode(said).size() > introduction_bytes_max + of.meanings.size()) said.setting_digests.clear();
  return encoded::encode(said);
}

result<introduction> decode_hello(bytes_view data) {
  encoded::hello said;
  auto read = encoded::decode(data, said);
  if (read) read = encoded::validate(said);
  if (!read)
    return failure(error_kind::invalid, "hello_malformed", "cannot parse the peer's hello: " + read.error().message);
  return introduction{{runtime::node_id(said.node),
                       said.cluster,
                       std::move(said.name),
                       std::move(said.address),
                       said.feature_level,
                       said.members_version,
                       said.has_log,
                       {said.part_number, said.part_count, said.part_fingerprint, storage::term_number{said.part_term}},
                       std::move(said.zone)},
                      said.instance,
                      said.meaning,
                      std::move(said.meanings),
                      std::move(said.caf_node),
                      {std::move(said.apps), std::move(said.reserved_names), std::move(said.setting_digests)}};
}

bytes encode_refusal(const error& why) {
  encoded::refusal said;
  said.code = presentable(why.code, code_bytes_max);
  said.message = presentable(why.message, message_bytes_max);
  return encoded::encode(said);
}

error decode_refusal(bytes_view data) {
  encoded::refusal said;
  auto read = encoded::decode(data, said);
  if (read) read = encoded::validate(said);
  if (!read)
    return {error_kind::invalid, "refusal_malformed",
            "the peer rejected the link with an unreadable reason: " + read.error().message};
  return {error_kind::forbidden, said.code, "the peer rejected the link: " + said.message};
}

result<void> check_introduction(const introduction& other, const introduction& self,
                                const certificate_facts* certificate, std::string_view role) {
  if (certificate) BV_TRY(check_certificate(*certificate, other.hello.name, role));
  if (other.hello.node != self.hello.node) return {};
  if (other.instance == self.instance) return failure(error_kind::conflict, "own_address", "this is the node itself");
  return failure(error_kind::conflict, "node_id_taken",
                 "two nodes claim the same identity ('" + self.hello.name + "' and '" + other.hello.name +
                     "'): a data directory was copied");
}

result<void> check_meanings(const introduction& other, const introduction& self, bytes_view meanings) {
  if (other.meanings.empty() || meanings.empty()) return {};
  schema::told::meanings theirs, ours;
  BV_TRY(schema::told::decode(other.meanings, theirs));
  BV_TRY(schema::told::decode(meanings, ours));
  // Who joins a cluster is measured by it.
  const bool joins = self.hello.cluster == 0 && other.hello.cluster != 0;
  const auto& [old_node, new_node] =
      joins ? std::pair(other.hello.name, self.hello.name) : std::pair(self.hello.name, other.hello.name);
  const auto change = joins ? schema::compare(theirs, ours) : schema::compare(ours, theirs);
  // What is only there on one side is newer than the other.
  if (change.misread.empty()) return {};
  return failure(
      error_kind::conflict, "contract_changed",
      "node " + new_node + " would misread what node " + old_node + " stores: " + schema::in_a_line(change.misread) +
          ". Run the same program on both, or a newer one whose contracts only append new members" +
          (other.apps.on && other.apps.on != self.apps.on ? ". The nodes also differ in [node] apps: switch an "
                                                            "application off on all nodes before you reuse its names"
                                                          : ""));
}

}  // namespace bv::cluster
