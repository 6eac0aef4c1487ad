// How the membership reaches the nodes that do not hold its shard. They need it to find that shard, so no feed can
// carry it. A node that reads a new version from its log sends it to all others. In case that is lost, each node
// compares versions with another one every second. Each version is a committed state, so any node may send it.
#include <utility>

#include "runtime/node/membership_keeper.hpp"
#include "storage/coding.hpp"

namespace bv::runtime {
namespace {

constexpr std::string_view members_table = "cluster_members", members_row = "state";

}  // namespace

void load_membership(storage::table_store& tables, membership& kept) {
  const auto names = tables.names();
  if (!names || std::ranges::count(*names, members_table) == 0) return;
  const auto row = tables.open(members_table).and_then([](const auto& table) { return table->get(members_row); });
  if (!row || !*row) return;  // another node sends it
  storage::decoder in(**row);
  const auto version = in.varint();
  members::state state;
  if (members::contract::decode(bytes(in.rest), state)) kept.update(version, std::move(state));
}

result<void> forget_membership(storage::table_store& tables) {
  BV_ASSIGN(const auto table, tables.open(members_table));
  return table->write({{bytes(members_row), std::nullopt}});
}

void membership_keeper::accept(std::uint64_t version, const bytes& encoded, members::state state) {
  const auto before = around_.kept.now();
  const bool is_partial = state.partial || before->state.partial;
  around_.kept.update(version, std::move(state));
  if (around_.kept.now() == before || (!is_partial && around_.log.holds(shard_))) return;
  bytes row;
  storage::put_varint(row, version);
  const auto stored = around_.store.tables->open(members_table).and_then([&](const auto& table) {
    return table->write({{bytes(members_row), row + encoded}});
  });
  if (!stored) around_.notes({note_level::warning, "the membership was not stored: " + describe(stored.error())});
}

void membership_keeper::send_members(node_id to, bool with_state) {
  if (!around_.links.understands(to, feature::partial_copies)) return;
  const auto known = around_.kept.now();
  around_.links.send(
      to, {}, frames::known_members{known->version, with_state ? members::contract::encode(known->state) : bytes()});
}

void membership_keeper::on_members(node_id from, const frames::known_members& sent) {
  const auto known = around_.kept.now()->version;
  if (sent.version < known && sent.state.empty()) return send_members(from, true);
  if (sent.version <= known) return;
  if (sent.state.empty()) return send_members(from, false);
  members::state state;
  if (members::contract::decode(sent.state, state)) accept(sent.version, sent.state, std::move(state));
}

void membership_keeper::compare_members() {
  if (!around_.kept.now()->state.partial && around_.log.holds(shard_)) return;
  auto peers = around_.links.reached();
  std::erase_if(peers, [](const node_hello& peer) { return peer.cluster == 0; });
  if (!peers.empty()) send_members(peers[comparisons_++ % peers.size()].node, false);
}

}  // namespace bv::runtime
