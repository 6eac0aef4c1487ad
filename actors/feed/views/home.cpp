// The home page. Ranked order takes the timeline in windows of 200 posts, ranks each window once, and keeps the rest of
// that order in the cursor. Likes that arrive during a reading therefore neither repeat nor skip a post.
#include <algorithm>
#include <cmath>

#include "actors/feed/views/home_cursor.hpp"
#include "actors/feed/views/read_model.hpp"
#include "actors/feed/views/timeline.hpp"
#include "actors/feed/views/viewer.hpp"
#include "actors/shared/experiments/contracts/assignment.hpp"

namespace bv::feed {
namespace {

/// A promotion follows the 2nd post of a reading, the 7th, the 12th, and so on.
constexpr std::uint64_t first_promotion_place = 2, promotion_interval = 5;
constexpr std::size_t promotions_max = 100, ticker_sales_max = 10;

struct ranking {
  double tenfold_age_ns;  ///< the age that ten times as many likes offset
  score_cache home_cache::*scores;
};

constexpr std::string_view ranking_experiment = "feed-ranking";
constexpr ranking default_ranking{12 * 3600e9, &home_cache::scores};
constexpr ranking fresh_ranking{3 * 3600e9, &home_cache::fresh_scores};

/// A comment counts as three likes.
double score(const stored::item& item, const ranking& chosen) {
  return std::log10(1.0 + item.likes + 3.0 * item.comments) + static_cast<double>(item.at.ns) / chosen.tenfold_age_ns;
}

class page_builder {
 public:
  page_builder(const pages::get_bv_feed_home& query, const table& all, const timeline& posts, viewer& caller,
               node_cache<home_cache>& cache, const timeline_limits& limits)
      : all_(all),
        timeline_(posts),
        viewer_(caller),
        cache_(cache),
        scores_max_(limits.scores_max),
        limit_(query.limit),
        ranked_(query.order == pages::order::ranked) {}

  result<pages::home> build(const home_cursor& cursor) {
    if (!cursor.pending.empty() && !ranked_) return invalid_cursor();
    if (ranked_) choose_ranking();
    BV_TRY(load_promotions());
    BV_TRY(cursor.newer ? add_newer_posts(cursor.top) : add_older_posts(cursor));
    if (const auto position = viewer_.preferences().position; position != 0)
      page_.resume_cursor = to_text({.top = position, .below = position + 1});
    const std::string self(all_.principal());
    BV_ASSIGN(const auto me, viewer_.person(self));
    page_.me = me.value_or(pages::person{self});
    return std::move(page_);
  }

 private:
  void choose_ranking() {
    const auto variant = experiments::variant_of(all_, ranking_experiment);
    if (!variant) return;
    page_.experiment = std::string(ranking_experiment);
    if (*variant == "fresh") ranking_ = fresh_ranking;
  }

  /// Reads at most two batches. If too many of their posts are hidden, the page is short and the cursor continues.
  result<void> add_older_posts(home_cursor cursor) {
    std::size_t count = 0;
    for (const auto batch_size : {ranked_ ? window_size : limit_ + 1, window_size}) {
      if (count < limit_ && cursor.pending.empty() && cursor.below != 0) {
        BV_ASSIGN(cursor.pending, timeline_.read({.below = cursor.below, .count = batch_size}));
        cursor.below = cursor.pending.size() == batch_size ? cursor.pending.front() : 0;
        BV_TRY(sort_best_last(cursor.pending));
      }
      for (; count < limit_ && !cursor.pending.empty(); cursor.pending.pop_back()) {
        BV_ASSIGN(auto post, timeline_post(cursor.pending.back()));
        if (!post) continue;
        page_.entries.push_back({.post = std::move(post)});
        ++count;
        if (++cursor.posts_shown % promotion_interval == first_promotion_place) BV_TRY(add_promotion(cursor));
      }
    }
    if (!ranked_ && !cursor.pending.empty()) cursor.below = std::exchange(cursor.pending, {}).back() + 1;
    page_.newer_cursor = to_text({.newer = true, .top = cursor.top});
    if (cursor.below != 0 || !cursor.pending.empty())
      page_.older_cursor = to_text(cursor);
    else if (cursor.posts_shown < first_promotion_place)
      BV_TRY(add_promotion(cursor));
    return {};
  }

  /// Takes the posts directly above `top`, so that successive pages leave no gap.
  result<void> add_newer_posts(std::uint64_t top) {
    const auto last = timeline_.last();
    BV_ASSIGN(const auto numbers, timeline_.read({top, last + 1, window_size, false}));
    std::map<std::uint64_t, pages::post> posts;
    std::vector<std::uint64_t> order;
    auto next = numbers.begin();
    for (; next != numbers.end() && order.size() < limit_; ++next) {
      BV_ASSIGN(auto post, timeline_post(*next));
      top = *next;
      if (!post) continue;
      posts.emplace(top, *std::move(post));
      order.push_back(top);
    }
    BV_TRY(sort_best_last(order));
    for (; !order.empty(); order.pop_back()) page_.entries.push_back({.post = std::move(posts[order.back()])});
    page_.has_newer = next != numbers.end() || numbers.size() == window_size;
    page_.newer_cursor = to_text({.newer = true, .top = page_.has_newer ? top : std::max(top, last)});
    return {};
  }

  /// A number from a cursor can be forged, or be older than an unfollow. The cached timeline is current.
  result<std::optional<pages::post>> timeline_post(std::uint64_t number) {
    return viewer_.post(number, timeline_.is_cached(number) ? viewer::filter::posts : viewer::filter::timeline);
  }

  /// `numbers` is ascending, which is the chronological order already.
  result<void> sort_best_last(std::vector<std::uint64_t>& numbers) const {
    if (!ranked_) return {};
    BV_ASSIGN(auto scores,
              cache_.with([&](home_cache& data) { return (data.*ranking_.scores).find(all_, numbers, scores_max_); }));
    for (const auto number : scores.missing) {
      BV_ASSIGN(const auto item, row_or_default<stored::item>(all_, keys::item(number)));
      scores.known.push_back({score(item, ranking_), number});
    }
    const auto added = std::span(scores.known).last(scores.missing.size());
    BV_TRY(cache_.with([&](home_cache& data) {
      return (data.*ranking_.scores).insert(all_, added, scores.change_count, scores_max_);
    }));
    std::ranges::sort(scores.known);
    std::ranges::transform(scores.known, numbers.begin(), &scored_post::number);
    return {};
  }

  /// Loads the promotions that have not ended, and fills the ticker.
  result<void> load_promotions() {
    const key_range running{.prefix = std::string(keys::promotions), .after = sortable(all_.now() + duration{1})};
    BV_TRY(all_.scan<stored::promotion>(running, promotions_max, [&](std::string_view, stored::promotion row) {
      promotions_.push_back(std::move(row));
      return true;
    }));
    for (const auto& row : promotions_) {
      if (!row.sale || page_.ticker.size() == ticker_sales_max) continue;
      BV_ASSIGN(auto sale, with_product(*row.sale));
      if (sale) page_.ticker.push_back(*std::move(sale));
    }
    return {};
  }

  /// Adds the next promotion that this reading has not shown, if there is one.
  result<void> add_promotion(home_cursor& cursor) {
    for (const auto& row : promotions_) {
      if (std::pair(row.until, row.number) <= std::pair(cursor.promotion_until, cursor.promotion_number)) continue;
      pages::entry entry{.promoted = true};
      if (row.sale) {
        BV_ASSIGN(entry.sale, with_product(*row.sale));
      } else {
        BV_ASSIGN(entry.post, viewer_.post(row.number, viewer::filter::posts));
      }
      if (!entry.sale && !entry.post) continue;
      page_.entries.push_back(std::move(entry));
      cursor.promotion_until = row.until;
      cursor.promotion_number = row.number;
      break;
    }
    return {};
  }

  /// Nothing unless the product is published and the caller may read the catalogue.
  [[nodiscard]] result<std::optional<pages::sale>> with_product(pages::sale sale) const {
    if (!all_.has_scope("product:read")) return std::nullopt;
    BV_ASSIGN(const auto product, all_.find<stored::product>(keys::product(sale.sku)));
    if (!product || product->draft || all_.now() < product->published_from) return std::nullopt;
    sale.product_id = product->id;
    sale.name = product->name;
    return sale;
  }

  const table& all_;
  const timeline& timeline_;
  viewer& viewer_;
  node_cache<home_cache>& cache_;
  const std::size_t scores_max_;
  const std::size_t limit_;
  const bool ranked_;
  ranking ranking_ = default_ranking;
  std::vector<stored::promotion> promotions_;
  pages::home page_;
};

}  // namespace

result<pages::home> home_page(const pages::get_bv_feed_home& query, const table& all, node_cache<home_cache>& cache,
                              const timeline_limits& limits) {
  BV_ASSIGN(const auto posts, timeline::open(all, cache, limits));
  BV_ASSIGN(auto caller, viewer::open(all));
  const home_cursor newest{.top = posts.last(), .below = posts.last() + 1};
  BV_ASSIGN(const auto cursor, query.cursor ? parse_home_cursor(*query.cursor) : newest);
  return page_builder(query, all, posts, caller, cache, limits).build(cursor);
}

}  // namespace bv::feed
