#include "storage/archive/capture.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>

#include "storage/backup/cursors.hpp"
#include "storage/coding.hpp"
#include "storage/log_rules.hpp"
#include "storage/rocks/rocks_journal.hpp"

namespace bv::storage {
namespace {

bool cursor_sorts_before(const stored_cursor& a, const stored_cursor& b) {
  return std::tie(a.subscription, a.shard, a.offset) < std::tie(b.subscription, b.shard, b.offset);
}

hash128_value digest_of_cursors(const std::vector<stored_cursor>& cursors) {
  bytes all;
  for (const auto& cursor : cursors) {
    put_prefixed(all, cursor.subscription);
    put_fixed(all, cursor.shard.value);
    put_fixed(all, cursor.offset.value);
  }
  return hash128(all);
}

hash128_value digest_of_files(const std::vector<backup_file>& files) {
  bytes all;
  for (const auto& file : files) {
    put_prefixed(all, file.name);
    all += to_hex(file.digest);
  }
  return hash128(all);
}

std::uint64_t events_through(const std::vector<shard_position>& ends) {
  std::uint64_t sum = 0;
  for (const auto& end : ends) sum += end.last_offset.value;
  return sum;
}

tl::unexpected<error> overtaken_by_retention(shard_id shard) {
  return chain_ended("retention has dropped events of shard " + std::to_string(shard.value) +
                     " that the newest backup lacks");
}

/// Such a batch cannot follow complete ones: the record that deleted an entity may be among those that it lacks.
bool has_lost_records(batch_reader batch) {
  if (batch.record_count() == 0) return batch.event_count() > 0;
  record_view record;
  std::vector<event_view> events;
  while (batch.knows_retention() && batch.next(record, events).value_or(false))
    if (record.dropped) return true;
  return false;
}

result<shard_position> position_in(shard_reader& log, shard_id shard, log_index last) {
  shard_position position{last, {}, {}, {}};
  for (auto index = last; index.value > 0; --index.value) {
    BV_ASSIGN(const auto page, log.read(shard, index, 1));
    if (page.empty()) return missing_batch(shard, index);
    if (page.front().index > last) return overtaken_by_retention(shard);
    BV_ASSIGN(const auto batch, batch_reader::open(page.front().data));
    if (index == last) position = {last, batch.term(), event_offset{batch.next_offset().value - 1}, {}};
    if (batch.is_control()) continue;
    position.stamp = batch.written_at();
    break;
  }
  return position;
}

/// Adds the batches after `end` and moves it, until it reaches `last` or no room is left.
result<void> add_batches(shard_reader& log, shard_id shard, shard_position& end, log_index last,
                         std::size_t& room_bytes, segment_body& body) {
  while (end.last < last && room_bytes > 0) {
    BV_ASSIGN(auto page, log.read(shard, end.last.next(), std::min(room_bytes, log_page_size_bytes)));
    if (page.empty()) return missing_batch(shard, end.last.next());
    for (auto& entry : page) {
      if (end.last == last) break;
      BV_ASSIGN(const auto batch, batch_reader::open(entry.data));
      if (entry.index != end.last.next() || batch.first_offset() != end.last_offset.next() || has_lost_records(batch))
        return overtaken_by_retention(shard);
      end = {entry.index, batch.term(), event_offset{batch.next_offset().value - 1},
             batch.is_control() ? end.stamp : batch.written_at()};
      room_bytes -= std::min(room_bytes, entry.data.size());
      body.batches.push_back({shard, std::move(entry.data)});
    }
  }
  return {};
}

/// Adds what has changed besides the log since the previous cut.
void add_cursors_and_files(const archive_cut& cut, chain_end& end, segment_body& body) {
  auto cursors = cut.cursors;
  std::ranges::sort(cursors, cursor_sorts_before);
  body.has_all_cursors = !end.cursors;
  std::ranges::set_difference(cursors, end.cursors.value_or(std::vector<stored_cursor>{}),
                              std::back_inserter(body.cursors), cursor_sorts_before);
  end.header.cursors_digest = digest_of_cursors(cursors);
  end.cursors = std::move(cursors);

  const auto digest = digest_of_files(summaries_of(cut.beside));
  if (digest == end.header.beside_digest) return;
  end.header.beside_digest = digest;
  end.header.beside_number = end.number;
  body.beside = cut.beside;
}

}  // namespace

tl::unexpected<error> chain_ended(std::string reason) {
  return failure(error_kind::conflict, "backup_chain_ended", std::move(reason));
}

result<std::vector<stored_cursor>> portable_cursors(const store& running) {
  auto* const journal = dynamic_cast<rocks_journal*>(running.log.get());
  if (!journal)
    return failure(error_kind::invalid, "backup_unsupported", "only a store on real files can be backed up");
  return journal->database().cursors(is_portable_cursor, "history/");
}

std::string store_identity(const store& running) {
  auto* const journal = dynamic_cast<rocks_journal*>(running.log.get());
  return journal ? journal->database().identity().value_or("") : "";
}

result<chain_end> end_of_base(const backup_manifest& base) {
  if (!base.chain) return chain_ended("an earlier version made the newest backup");
  chain_end end{.head = {}, .id = base_id(base), .header = {}};
  for (std::size_t i = 0; i < base.shards.size(); ++i) {
    const auto& shard = base.shards[i];
    end.header.ends.push_back({shard.last, shard.last_term, shard.last_offset, base.chain->stamps.at(i)});
  }
  end.header.beside_digest = digest_of_files(base.beside);
  end.head = {std::nullopt, base.created_at, events_through(end.header.ends), 0};
  return end;
}

result<chain_end> end_of_chain(const segment_chain& chain, bytes_view last_segment) {
  const auto& name = chain.segments.back().name;
  BV_ASSIGN(auto header, decode_segment_header(name, last_segment));
  const chain_head head{name, chain.until, events_through(header.ends), chain.size_bytes()};
  return chain_end{head, name.id(), name.number, std::move(header)};
}

result<bool> is_prefix_of(const chain_end& end, shard_reader& log) {
  result<bool> is_prefix = true;
  for (shard_id shard; shard.value < end.header.ends.size(); shard = shard.next()) {
    const auto& expected = end.header.ends[shard.value];
    BV_ASSIGN(const auto bounds, log.bounds(shard));
    if (bounds.last < expected.last) return false;
    const auto found = position_in(log, shard, expected.last);
    if (found && *found != expected) return false;
    if (!found) is_prefix = failure(found.error());  // another shard can still show that it is not
  }
  return is_prefix;
}

result<std::optional<new_segment>> next_segment(const log_source& source, const chain_end& end, const archive_cut& cut,
                                                std::size_t size_bytes_max) {
  new_segment segment{{end.number + 1, cut.time, {}, end.id, true}, {}, end};
  auto& header = segment.end.header;
  segment.end.number = segment.name.number;
  header.since = end.head.until;
  segment_body body;
  // A shard that the chain has beyond the cut stays as it is: the union of two consistent cuts is consistent.
  for (shard_id shard; shard.value < header.ends.size(); shard = shard.next()) {
    const auto last = cut.last.at(shard.value);
    BV_TRY(add_batches(*source.log, shard, header.ends[shard.value], last, size_bytes_max, body));
    if (header.ends[shard.value].last < last) segment.name.is_cut = false;
  }
  if (segment.name.is_cut) add_cursors_and_files(cut, segment.end, body);
  const bool is_at_cut = end.number == (end.head.segment ? end.head.segment->number : 0);
  if (is_at_cut && body.batches.empty() && header.cursors_digest == end.header.cursors_digest &&
      header.beside_digest == end.header.beside_digest)
    return std::optional<new_segment>();

  BV_ASSIGN(segment.file, encode_segment(segment.name, header, body, source.cipher.get()));
  segment.end.id = segment.name.id();
  auto& head = segment.end.head;
  head.size_bytes += segment.file.size();
  if (segment.name.is_cut) head = {segment.name, cut.time, events_through(header.ends), head.size_bytes};
  return std::optional(std::move(segment));
}

}  // namespace bv::storage
