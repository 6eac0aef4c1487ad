// The feed's one read model: its event handlers and its queries.
#pragma once

#include <bitvelocity/view.hpp>

#include "actors/domains/commerce/contracts/product.hpp"
#include "actors/domains/commerce/contracts/sale.hpp"
#include "actors/domains/feed/contracts/bv_feed.hpp"
#include "actors/domains/feed/contracts/user.hpp"
#include "actors/domains/feed/views/keys.hpp"
#include "actors/domains/feed/views/timeline.hpp"
#include "actors/domains/identity/contracts/person.hpp"

namespace bv::feed {

result<void> record_user(rows& all, const happened<user::event>& fact);
result<void> record_erasure(rows& all, const happened<identity::person::erased>& fact);
result<void> record_schedule(rows& all, const happened<commerce::sale::scheduled>& fact);
result<void> record_announcement(rows& all, const happened<commerce::sale::announced>& fact);
result<void> record_withdrawal(rows& all, const happened<commerce::sale::withdrawn>& fact);
result<void> record_product(rows& all, const happened<commerce::product::event>& fact);

result<pages::home> home_page(const pages::get_bv_feed_home& query, const table& all, node_cache<home_cache>& cache,
                              const timeline_limits& limits);
result<pages::profile> get_profile(const pages::get_bv_feed_profile& query, const table& all);
result<pages::thread> get_thread(const pages::get_bv_feed_thread& query, const table& all);
result<pages::people> list_people(const pages::list_bv_feed_people& query, const table& all);
result<pages::activities> list_activity(const pages::list_bv_feed_activity& query, const table& all);
result<pages::reports> list_reports(const pages::list_bv_feed_reports& query, const table& all);

template <const timeline_limits& Limits>
result<pages::home> get_home(const pages::get_bv_feed_home& query, const table& all, node_cache<home_cache>& cache) {
  return home_page(query, all, cache, Limits);
}

/// The limits affect only speed and memory. Tests use small ones.
template <const timeline_limits& Limits = default_timeline_limits>
domain_view read_model() {
  // The row cache is updated key by key, and timelines need each event's rows to appear together.
  return view(std::string(view_name), revision{1})
      .uncached_rows()
      .on<user::contract>(record_user)
      .on<identity::person::contract, identity::person::erased>(record_erasure)
      .on<commerce::sale::contract, commerce::sale::scheduled>(record_schedule)
      .on<commerce::sale::contract, commerce::sale::announced>(record_announcement)
      .on<commerce::sale::contract, commerce::sale::withdrawn>(record_withdrawal)
      .on<commerce::product::contract>(record_product)
      .query<get_profile>()
      .query<get_thread>()
      .query<list_people>()
      .query<list_activity>()
      .query<list_reports>()
      .query<get_home<Limits>>();
}

}  // namespace bv::feed
