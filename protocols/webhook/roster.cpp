#include "protocols/webhook/roster.hpp"

#include "protocols/identity/contracts/apikey.hpp"
#include "protocols/identity/contracts/client.hpp"
#include "protocols/identity/contracts/person.hpp"
#include "protocols/webhook/domain/contracts/endpoints.hpp"
#include "runtime/log/interest_in.hpp"
#include "runtime/partial/deferred_reads.hpp"

namespace bv::webhook {

roster::roster(runtime::gateway& entities, runtime::event_log& log, const runtime::query_handler& list,
               connector::inbox& answers)
    : entities_(entities), log_(log), list_(list), answers_(answers), followed_(rights_interests()) {
  followed_.insert(followed_.begin(), interest());
}

runtime::event_interest roster::interest() {
  using namespace webhooks::endpoint;
  return runtime::interest_in<contract, created, aimed, rotated, paused, resumed, replay_asked, replay_cancelled,
                              dead_letters_discarded, removed>();
}

std::vector<runtime::event_interest> roster::rights_interests() {
  using namespace identity;
  using runtime::interest_in;
  return {
      interest_in<person::contract, person::roles_set, person::suspended, person::erased, person::consent_withdrawn>(),
      interest_in<apikey::contract, apikey::revoked>(), interest_in<client::contract>()};
}

std::vector<entity_key> roster::touched(timestamp now) {
  constexpr std::size_t read_size_bytes_max = 64 * 1024;
  constexpr duration after_failure = std::chrono::seconds{1};
  if (!at_ && now >= wakes_at_.value_or(now)) ask_for_all();
  if (at_) {
    const auto read =
        runtime::read_available(log_, *at_, read_size_bytes_max, followed_, [&](runtime::event_page& page) {
          for (auto& one : page.events) {
            if (one.entity.type() == followed_.front().type)
              found_.push_back(std::move(one.entity));
            else
              rights_changed_ = true;
          }
          return result<void>();
        });
    has_failed_ |= !read;
    wakes_at_ = read ? read->next_at(now) : std::nullopt;
  }
  if (std::exchange(has_failed_, false)) {
    at_.reset();
    wakes_at_ = now + after_failure;
  }
  return std::exchange(found_, {});
}

/// The log is followed from before the list is read: so none falls between the two.
void roster::ask_for_all() {
  at_ = ends_of(log_);
  entities_.when_current({}, answers_.handler([this](const result<void>& current) {
    if (!current.and_then([this] { return list_all(); })) has_failed_ = true;
  }));
}

result<void> roster::list_all() {
  webhooks::endpoints::list_webhooks query;
  do {
    webhooks::endpoints::webhooks_page page;
    BV_ASSIGN(const auto answer, list_.answer(encode(query), {{.source = runtime::origin::node}}, {}));
    BV_TRY(decode(answer, page));
    for (const auto& row : page.items)
      found_.push_back(entity_key::trusted(row.tenant, followed_.front().type, row.id));
    has_failed_ |= page.rebuilding;  // the listed endpoints start now, and the list is read again for the others
    query.cursor = page.next_cursor;
  } while (query.cursor);
  return {};
}

}  // namespace bv::webhook
