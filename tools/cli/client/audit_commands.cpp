#include "tools/cli/client/audit_commands.hpp"

#include "base/schema/json/json.hpp"
#include "base/text/byte_order_mark.hpp"
#include "protocols/access/crypto/json_members.hpp"
#include "protocols/identity/contracts/audit_chain.hpp"
#include "protocols/rpc/waiting.hpp"

namespace bv::tools {
namespace {

namespace audit = identity::audit;
namespace json = boost::json;

constexpr std::size_t entries_a_page = 1000;

const schema::struct_type& type_of_entry() {
  return *audit::contract::reflection().event_root().find("noted")->structure;
}

/// Up to where the trail ends when this is called.
result<void> read_trail(rpc::node_client& node, const client_manner& how,
                        const std::function<result<void>(const std::string&)>& take) {
  BV_ASSIGN(const auto trail, entity_key::make(how.tenant, "bv_audit", audit::trail_id));
  BV_ASSIGN(const auto seen, rpc::answer_to<runtime::entity_view>(
                                 [&](auto answer) { node.entities().view({.entity = trail}, answer); }, how.timeout));
  audit::state end;
  BV_TRY(audit::contract::decode(seen.state, end));
  BV_TRY(take(json::serialize(json::object{{"tenant", how.tenant}})));
  for (std::uint64_t after = 0; after < seen.version;) {
    const auto count = std::min<std::uint64_t>(entries_a_page, seen.version - after);
    BV_ASSIGN(const auto page, rpc::answer_to<std::vector<runtime::logged_event>>(
                                   [&](auto answer) { node.history(trail, after, count, answer); }, how.timeout));
    if (page.empty()) break;
    for (const auto& one : page) {
      audit::event happened;
      BV_TRY(audit::contract::decode(one.payload, happened));
      if (const auto* const entry = std::get_if<audit::noted>(&happened))
        BV_TRY(schema::to_json(type_of_entry(), encode(*entry), schema::instants::milliseconds).and_then(take));
    }
    after = page.back().version;
  }
  return take(json::serialize(
      json::object{{"end", end.count}, {"hash", end.hash.empty() ? audit::first_hash(how.tenant) : end.hash}}));
}

class chain_check {
 public:
  explicit chain_check(std::string noted) : noted_(std::move(noted)) {}

  result<void> take(const std::string& line) {
    const auto said = access::parse_object(line).value_or(json::object());
    if (ended_) return broken("there is data after the end of the trail");
    if (hash_.empty())
      return said.contains("tenant") ? advance(audit::first_hash(access::text_in(said, "tenant")))
                                     : broken("the line that names its tenant is missing");
    const auto next = "entry " + std::to_string(count_ + 1);
    if ((ended_ = said.contains("end")))
      return access::number_in(said, "end") == static_cast<double>(count_) && access::text_in(said, "hash") == hash_
                 ? result<void>()
                 : broken(next + " is missing, or the end was changed");
    audit::noted one;
    if (!schema::to_message(type_of_entry(), line).and_then([&](const bytes& message) { return decode(message, one); }))
      return broken(next + " can't be read");
    if (one.number != ++count_)
      return broken(next + " is missing or out of order: " + std::to_string(one.number) + " is in its place");
    if (one.hash != audit::next_hash(hash_, count_, one.entry)) return broken(next + " was changed");
    return advance(one.hash);
  }

  [[nodiscard]] result<void> tell(const client_manner& how) const {
    if (!ended_) return broken("the trail is truncated after entry " + std::to_string(count_));
    if (!noted_.empty()) return broken("the given hash is not in the trail: it was rewritten, or its end is missing");
    how.write(how.on.json
                  ? json::serialize(json::object{{"entries", count_}, {"hash", hash_}}) + "\n"
                  : std::to_string(count_) + " entries are intact; store their hash elsewhere: " + hash_ + "\n");
    return {};
  }

 private:
  static tl::unexpected<error> broken(const std::string& why) {
    return failure(error_kind::conflict, "audit_broken", why);
  }
  result<void> advance(std::string hash) {
    hash_ = std::move(hash);
    if (hash_ == noted_) noted_.clear();
    return {};
  }

  std::string noted_, hash_;
  std::uint64_t count_ = 0;
  bool ended_ = false;
};

}  // namespace

result<void> run_audit_export(rpc::node_client& node, const client_manner& how) {
  return read_trail(node, how, [&](const std::string& line) { return how.write(line + "\n"), result<void>(); });
}

result<void> run_audit_verify(rpc::node_client& node, const std::string& noted, const client_manner& how) {
  chain_check check(noted);
  return read_trail(node, how, [&](const std::string& line) { return check.take(line); }).and_then([&] {
    return check.tell(how);
  });
}

result<void> run_audit_verify(std::istream& lines, const std::string& noted, const client_manner& how) {
  chain_check check(noted);
  for (std::string line; std::getline(lines, line);) {
    if (is_utf16(line)) return failure(error_kind::invalid, "not_utf8", "the text is UTF-16: save it as UTF-8");
    for (const auto& one : split(without_mark(line), '\r'))
      if (one.find_first_not_of(" \t") != one.npos) BV_TRY(check.take(one));
  }
  return check.tell(how);
}

}  // namespace bv::tools
