// Requests and responses are sequences of varints and length-prefixed strings.
//
//   log/read          from, through, size      batches
//   log/trim          last, time               last
//   log/end                                    last, last offset
//   log/cursors       names                    their values
//   log/cursor_page   after, count             node, pairs of name and value
#include "runtime/mirror/replica_calls.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "runtime/log/gathering.hpp"
#include "storage/backup/cursors.hpp"
#include "storage/batch.hpp"
#include "storage/coding.hpp"
#include "storage/cursors/history_key.hpp"

namespace bv::runtime::replica_calls {
namespace {

using storage::decoder;
using storage::log_index;
using storage::shard_id;

constexpr const char* read_service = "log/read";
constexpr const char* trim_service = "log/trim";
constexpr const char* end_service = "log/end";
constexpr const char* cursors_service = "log/cursors";
constexpr const char* cursor_page_service = "log/cursor_page";

constexpr std::uint64_t page_bytes_max = std::uint64_t{4} << 20, page_cursors_max = 65'536;
/// A backup takes long, so it outlasts an election or a restart. Each attempt takes a few seconds.
constexpr int blocking_attempts_max = 3;

bytes varints(std::initializer_list<std::uint64_t> numbers) {
  bytes out;
  for (const auto number : numbers) storage::put_varint(out, number);
  return out;
}

result<void> check_decoded(const decoder& in) {
  if (in.ok) return {};
  return failure(error_kind::internal, "journal_corrupt", "a message about a shard's log is truncated");
}

class services {
 public:
  services(node_id self, storage::journal& journal, const event_log& events, log_source& log)
      : self_(self), journal_(journal), events_(events), log_(log) {}

  using handler = result<bytes> (services::*)(shard_id, decoder&) const;

  /// A shard's files are removed only after it is no longer held, so the second check covers the whole read.
  result<bytes> respond(handler run, shard_id shard, bytes_view request) const {
    if (shard.value >= log_.shard_count() || !events_.holds(shard)) return failure(shard_unavailable(shard));
    decoder in(request);
    auto response = (this->*run)(shard, in);
    if (!events_.holds(shard)) return failure(shard_unavailable(shard));
    BV_TRY(check_decoded(in));
    // Another replica may be intact, or may have written the batch already.
    if (!response && storage::is_corruption(response.error())) response.error().kind = error_kind::unavailable;
    return response;
  }

  result<bytes> read(shard_id shard, decoder& in) const {
    const log_index from{in.varint()}, through{in.varint()};
    BV_ASSIGN(const auto batches, log_.read(shard, from, through, std::min(in.varint(), page_bytes_max)));
    if (batches.empty()) return failure(shard_unavailable(shard));
    bytes out;
    for (const auto& batch : batches) storage::put_prefixed(out, *batch);
    return out;
  }

  result<bytes> trim(shard_id shard, decoder& in) const {
    log_index last{in.varint()};
    const timestamp time{static_cast<std::int64_t>(in.varint())};
    for (auto index = last; index.value > 0; --index.value) {
      BV_ASSIGN(const auto batches, log_.read(shard, index, index, 1));
      if (batches.empty()) return failure(shard_unavailable(shard));
      BV_ASSIGN(const auto batch, storage::batch_reader::open(*batches.front()));
      if (batch.is_control()) continue;
      if (batch.written_at() <= time) break;
      index = batch.first_index();
      last.value = index.value - 1;
    }
    return varints({last.value});
  }

  result<bytes> end(shard_id shard, decoder&) const {
    return varints({log_.committed().at(shard.value).value, events_.end(shard).value});
  }

  result<bytes> cursors(shard_id shard, decoder& in) const {
    bytes out;
    while (in.ok && !in.rest.empty()) {
      BV_ASSIGN(const auto offset, journal_.read_cursor(in.prefixed(), shard));
      storage::put_varint(out, offset.value);
    }
    return out;
  }

  result<bytes> cursor_page(shard_id shard, decoder& in) const {
    const std::string after(in.prefixed());
    const auto count = std::min(in.varint(), page_cursors_max);
    if (after == storage::history_prefix) BV_TRY(storage::note_history_start(journal_, shard));
    BV_ASSIGN(const auto page, storage::journal_reader(journal_).cursors(shard, after, count));
    auto out = varints({self_.value});
    for (const auto& cursor : page.cursors) {
      storage::put_prefixed(out, cursor.subscription);
      storage::put_varint(out, cursor.offset.value);
    }
    return out;
  }

 private:
  const node_id self_;
  storage::journal& journal_;
  const event_log& events_;
  log_source& log_;
};

result<std::vector<shared_bytes>> decode_batches(const bytes& response) {
  std::vector<shared_bytes> batches;
  decoder in(response);
  while (in.ok && !in.rest.empty()) batches.push_back(std::make_shared<const bytes>(in.prefixed()));
  return check_decoded(in).map([&] { return std::move(batches); });
}

class blocking_reader final : public storage::shard_reader {
 public:
  blocking_reader(shard_calls& calls, storage::journal& journal, const log_source& log)
      : calls_(calls), journal_(journal), log_(log) {}

  result<storage::log_bounds> bounds(shard_id shard) override {
    if (log_.holds(shard))
      if (const auto local = journal_.bounds(shard); log_.holds(shard)) return local;
    BV_ASSIGN(const auto response, call(shard, end_service, {}));
    decoder in(response);
    storage::log_bounds found;
    found.last.value = in.varint();
    found.last_offset.value = in.varint();
    return check_decoded(in).map([&] { return found; });
  }

  result<std::vector<storage::log_entry>> read(shard_id shard, log_index from, std::size_t size_bytes_max) override {
    // A committed batch need not be on this node's disk yet.
    if (log_.holds(shard) && from <= journal_.bounds(shard).last)
      if (auto local = journal_.read(shard, from, size_bytes_max); log_.holds(shard)) return local;
    const auto request = varints({from.value, std::numeric_limits<std::uint64_t>::max(), size_bytes_max});
    BV_ASSIGN(const auto response, call(shard, read_service, request));
    std::vector<storage::log_entry> page;
    for (decoder in(response); !in.rest.empty();) {
      const auto data = in.prefixed();
      BV_ASSIGN(const auto batch, storage::batch_reader::open(data));
      page.push_back({batch.index(), bytes(data)});
    }
    return page;
  }

  result<storage::cursor_page> cursors(shard_id shard, const std::string& after, std::size_t count_max) override {
    bytes request;
    storage::put_prefixed(request, after);
    storage::put_varint(request, count_max);
    BV_ASSIGN(const auto response, call(shard, cursor_page_service, request));
    decoder in(response);
    storage::cursor_page page{in.varint(), {}};
    while (in.ok && !in.rest.empty())
      page.cursors.push_back({std::string(in.prefixed()), shard, storage::event_offset{in.varint()}});
    return check_decoded(in).map([&] { return std::move(page); });
  }

 private:
  result<bytes> call(shard_id shard, std::string_view service, const bytes& request) {
    for (int attempt = 1;; ++attempt) {
      auto response = calls_.call_and_wait(shard, service, request);
      if (response || response.error().code != "shard_unavailable" || attempt == blocking_attempts_max) return response;
    }
  }

  shard_calls& calls_;
  storage::journal& journal_;
  const log_source& log_;
};

}  // namespace

void serve(shard_calls& calls, node_id self, storage::journal& journal, const event_log& events, log_source& log) {
  const auto add = [&](const char* name, services::handler run) {
    calls.serve(name, [local = services(self, journal, events, log), run](shard_id shard, const bytes& request,
                                                                          const shard_calls::responder& done) {
      done(local.respond(run, shard, request));
    });
  };
  add(read_service, &services::read);
  add(trim_service, &services::trim);
  add(end_service, &services::end);
  add(cursors_service, &services::cursors);
  add(cursor_page_service, &services::cursor_page);
}

void read(shard_calls& calls, shard_id shard, log_index from, log_index through, std::size_t size_bytes_max,
          std::function<void(result<std::vector<shared_bytes>>)> done) {
  calls.call(shard, read_service, varints({from.value, through.value, size_bytes_max}),
             [done = std::move(done)](const result<bytes>& response) { done(response.and_then(decode_batches)); });
}

void trim(shard_calls& calls, log_cut cut, const std::vector<shard_id>& shards,
          std::function<void(result<log_cut>)> done) {
  if (shards.empty()) return done(std::move(cut));
  const auto trimmed = std::make_shared<log_cut>(std::move(cut));
  const auto all = std::make_shared<gathering>(shards.size(), [trimmed, done = std::move(done)](result<void> outcome) {
    done(std::move(outcome).map([&] { return std::move(*trimmed); }));
  });
  const auto time = static_cast<std::uint64_t>(trimmed->time.ns);
  for (const auto shard : shards)
    calls.call(shard, trim_service, varints({trimmed->last.at(shard.value).value, time}),
               [trimmed, all, shard](const result<bytes>& response) {
                 all->done(response.and_then([&](const bytes& data) {
                   decoder in(data);
                   trimmed->last[shard.value].value = in.varint();
                   return check_decoded(in);
                 }));
               });
}

void read_cursors(shard_calls& calls, const std::vector<std::string>& names, const std::vector<shard_id>& shards,
                  std::function<void(result<std::vector<storage::stored_cursor>>)> done) {
  const auto cursors = std::make_shared<std::vector<storage::stored_cursor>>();
  cursors->reserve(shards.size() * names.size());
  for (const auto shard : shards)
    for (const auto& name : names) cursors->push_back({name, shard, {}});
  if (cursors->empty()) return done(std::move(*cursors));
  const auto all = std::make_shared<gathering>(shards.size(), [cursors, done = std::move(done)](result<void> outcome) {
    done(std::move(outcome).map([&] { return std::move(*cursors); }));
  });
  bytes request;
  for (const auto& name : names) storage::put_prefixed(request, name);
  for (std::size_t place = 0; place < shards.size(); ++place)
    calls.call(shards[place], cursors_service, request,
               [cursors, all, first = place * names.size(), count = names.size()](const result<bytes>& response) {
                 all->done(response.and_then([&](const bytes& data) {
                   decoder in(data);
                   for (auto i = first; i < first + count; ++i) (*cursors)[i].offset.value = in.varint();
                   return check_decoded(in);
                 }));
               });
}

std::unique_ptr<storage::shard_reader> make_reader(shard_calls& calls, storage::journal& journal,
                                                   const log_source& log) {
  return std::make_unique<blocking_reader>(calls, journal, log);
}

}  // namespace bv::runtime::replica_calls
