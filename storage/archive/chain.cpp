#include "storage/archive/chain.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <tuple>

namespace bv::storage {
namespace {

using segments_by_id = std::map<std::uint64_t, stored_segment>;

bool ends_later(const segment_name& segment, const segment_name* other) {
  return !other || std::tie(segment.number, segment.until) > std::tie(other->number, other->until);
}

/// The IDs of the base and of the segments whose ancestors all exist.
std::set<std::uint64_t> connected_ids(const segments_by_id& segments, std::uint64_t base) {
  std::multimap<std::uint64_t, const segment_name*> by_number;
  for (const auto& [id, segment] : segments) by_number.emplace(segment.name.number, &segment.name);
  std::set<std::uint64_t> connected{base};
  for (const auto& [number, name] : by_number)
    if (connected.contains(name->parent)) connected.insert(name->id());
  return connected;
}

error missing_ancestor(const segments_by_id& segments, const segment_name* name) {
  for (auto parent = segments.find(name->parent); parent != segments.end() && parent->second.name.number < name->number;
       parent = segments.find(name->parent))
    name = &parent->second.name;
  if (name->number == 1) return damaged_segment(*name, "belongs to another backup");
  return {error_kind::internal, "backup_damaged", "segment " + std::to_string(name->number - 1) + " is missing",
          "before " + segments_folder + name->text()};
}

}  // namespace

std::string chain_head::text() const {
  const auto fields = (segment ? segment->text() : "base") + " " + std::to_string(until.ns) + " " +
                      std::to_string(events) + " " + std::to_string(size_bytes) + " ";
  return fields + to_hex(hash128(fields)) + "\n";
}

std::optional<chain_head> chain_head::parse(std::string_view text) {
  std::istringstream fields{std::string(text)};
  std::string name;
  chain_head head;
  fields >> name >> head.until.ns >> head.events >> head.size_bytes;
  head.segment = segment_name::parse(name);
  if (head.text() != text) return std::nullopt;
  return head;
}

std::uint64_t segment_chain::size_bytes() const {
  std::uint64_t sum = 0;
  for (const auto& segment : segments) sum += segment.size_bytes;
  return sum;
}

segment_chain find_chain(const backup_manifest& base, const std::optional<bytes>& head_text,
                         const std::vector<listed_file>& files) {
  segments_by_id segments;
  for (const auto& file : files)
    if (const auto name = segment_name::parse(file.name)) segments[name->id()] = {*name, file.size_bytes};
  const auto connected = connected_ids(segments, base_id(base));
  const segment_name *last = nullptr, *last_connected = nullptr;
  for (const auto& [id, segment] : segments) {
    if (!segment.name.is_cut) continue;
    if (ends_later(segment.name, last)) last = &segment.name;
    if (connected.contains(id) && ends_later(segment.name, last_connected)) last_connected = &segment.name;
  }

  segment_chain chain{{}, last_connected ? last_connected->until : base.created_at};
  if (last != last_connected) chain.gap = missing_ancestor(segments, last);
  const auto head = head_text ? chain_head::parse(*head_text) : std::nullopt;
  if (head_text && !head) {
    chain.gap = {error_kind::internal, "backup_damaged", "the head does not match its checksum", chain_head_file};
  } else if (!head && !chain.gap && needs_head(base)) {
    chain.gap = {error_kind::internal, "backup_damaged", "the head is missing, and later segments may be too",
                 chain_head_file};
  } else if (head && head->segment && !segments.contains(head->segment->id())) {
    chain.gap = damaged_segment(*head->segment, "is missing");
  } else if (head && head->segment && !connected.contains(head->segment->id())) {
    chain.gap = missing_ancestor(segments, &*head->segment);
  } else if (head && head->until >= chain.until) {
    last_connected = head->segment ? &*head->segment : nullptr;
    chain.until = head->until;
  }

  for (auto id = last_connected ? last_connected->id() : base_id(base); id != base_id(base);) {
    chain.segments.push_back(segments.at(id));
    id = chain.segments.back().name.parent;
  }
  std::ranges::reverse(chain.segments);
  if (chain.gap) chain.gap->message += "; the files before it reach --until " + to_rfc3339(chain.until);
  return chain;
}

result<segment_chain> chain_until(segment_chain chain, const backup_manifest& base, std::optional<timestamp> until) {
  if (chain.gap && (!until || *until > chain.until)) return failure(*chain.gap);
  chain.gap.reset();
  if (!until) return chain;
  if (*until <= base.created_at) return segment_chain{{}, base.created_at};
  if (*until > chain.until)
    return failure(error_kind::invalid, "beyond_backup",
                   "the backup ends at " + to_rfc3339(chain.until) + ", before " + to_rfc3339(*until) +
                       ": use a later backup, or omit --until to restore all of it");
  // From the end, because the times of a clock that was corrected do not ascend.
  auto count = chain.segments.size();
  for (auto i = count; i > 0 && chain.segments[i - 1].name.until >= *until; --i)
    if (chain.segments[i - 1].name.is_cut) count = i;
  if (count < chain.segments.size()) chain.until = chain.segments[count - 1].name.until;
  chain.segments.resize(count);
  return chain;
}

}  // namespace bv::storage
