// The feed on a node process: home pages, and the time until a post has reached the followers of a large author.
//
// Everyone follows user 0. The other follows and half of the posts have a Zipf distribution over the user numbers.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <numeric>
#include <random>
#include <set>

#include "actors/feed/contracts/user.hpp"
#include "base/hash.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/client_pool.hpp"
#include "tools/bench/loads/checked_shop.hpp"
#include "tools/bench/social/chat_load.hpp"
#include "tools/bench/social/populated_node.hpp"
#include "tools/bench/social/social_bench.hpp"

namespace bv::bench {
namespace {

namespace feed_user = feed::user;

constexpr std::size_t posts_per_home_page = 20;

/// The followers of user 0 are the users from 1 to this number.
std::uint64_t followers_of(const bench_options& options) { return std::max<std::uint64_t>(options.scale / 10, 200); }

runtime::command_request feed_command(std::uint64_t user, const feed_user::command& command) {
  return command_by<feed_user::contract>(user, principal_of_user(user), command);
}

/// A number below `count`. The probability of N is proportional to about 1 / (N + 1).
std::uint64_t zipf_number(std::uint64_t count, std::minstd_rand& random) {
  return static_cast<std::uint64_t>(std::pow(count, std::generate_canonical<double, 30>(random))) - 1;
}

/// Each user has a profile and two posts on average, and follows `follow_count(user)` authors.
population feed_population(const bench_options& options,
                           const std::function<std::size_t(std::uint64_t user)>& follow_count) {
  const auto users = followers_of(options) + 1;
  const auto random_for = [seed = options.seed](std::uint64_t number) {
    return std::minstd_rand(hash64(fmt::format("{}/{}", seed, number)));
  };
  const auto set_profile = [](std::uint64_t user) {
    return feed_command(user, feed_user::set_profile{.name = "User " + std::to_string(user)});
  };
  // Each followed author costs a reaction's command, and long lists from many users at once would overload the node.
  constexpr std::size_t authors_per_command = 5;
  std::vector<std::pair<std::uint64_t, feed_user::follow>> follows;
  for (std::uint64_t user = 1; user < users; ++user) {
    auto random = random_for(user);
    std::set<std::uint64_t> authors{0};
    while (authors.size() < follow_count(user))
      if (const auto author = zipf_number(users, random); author != user) authors.insert(author);
    for (std::size_t index = 0; const auto author : authors) {
      if (index++ % authors_per_command == 0) follows.emplace_back(user, feed_user::follow{.following = true});
      follows.back().second.users.push_back(principal_of_user(author));
    }
  }
  const auto follow_commands = follows.size();
  auto follow = [follows = std::move(follows)](std::uint64_t number) {
    return feed_command(follows[number].first, follows[number].second);
  };
  const auto post = [=](std::uint64_t number) {
    auto random = random_for(users + number);
    return feed_command(number % 2 == 0 ? number / 2 : zipf_number(users, random),
                        feed_user::post{.post_id = "post-" + std::to_string(number), .text = numbered_text(number)});
  };
  return {{users, set_profile}, {follow_commands, std::move(follow)}, {2 * users, post}};
}

std::string home_page_request(const std::string& login, bool ranked) {
  constexpr std::string_view query =
      "query ($order: BvFeedOrder) { eventsCursor getBvFeedHome(order: $order) { entries { promoted post { author "
      "postId "
      "authorName text at edited likes comments liked revision promoted link } } olderCursor newerCursor hasNewer "
      "resumeCursor ticker { saleId name left } me { id name follows } } }";
  return request_with(
      login, "POST /api/graphql",
      fmt::format(R"({{"query":"{}","variables":{{"order":"{}"}}}})", query, ranked ? "RANKED" : "CHRONOLOGICAL"));
}

std::string post_request(const std::string& login, const std::string& id) {
  return request_with(login, "POST /api/bv/feed/me/posts",
                      fmt::format(R"({{"postId":"{}","text":"{}"}})", id, numbered_text(0)));
}

std::size_t event_stream_frame_size(bytes_view data) {
  const auto end = data.find("\n\n");
  return end == data.npos ? 0 : end + 2;
}

/// User 0 posts several times. Returns the delays from the start of each request to each of `count` event streams.
result<std::vector<float>> stream_delays_ms(const populated_node& node, std::size_t count) {
  constexpr int posts = 5;
  client_pool streams(node.port(), event_stream_frame_size);
  const auto subscribe = [&](std::size_t stream) {
    return request_with(node.login(stream + 1), "GET /api/events/stream?type=bv_author.posted");
  };
  BV_TRY(streams.connect_all(count, subscribe, "retry:"));
  std::vector<float> delays_ms;
  for (int post = 0; post < posts; ++post) {
    const auto id = "streamed-" + std::to_string(post);
    std::vector<int> received(count);
    const auto expected = delays_ms.size() + count;
    const auto start = wall_seconds(), deadline = start + client_pool::silence_max.count();
    const auto on_frame = [&](std::size_t stream, bytes_view frame) {
      if (frame.find(id) == frame.npos) return;
      ++received[stream];
      delays_ms.push_back(static_cast<float>((wall_seconds() - start) * 1e3));
    };
    BV_TRY(ask_once(node.port(), post_request(node.login(0), id)));
    BV_TRY(streams.run_until([&] { return delays_ms.size() >= expected || wall_seconds() > deadline; }, on_frame));
    if (std::ranges::count(received, 1) != std::ssize(received))
      return check_failed("an event stream missed or repeated a post");
  }
  return delays_ms;
}

}  // namespace

result<bench_result> run_feed(const bench_options& options) {
  constexpr std::uint32_t connections = 4, requests_per_post = 21;
  const auto readers = followers_of(options) / 100;
  const auto follows_per_reader = std::min<std::size_t>(200, followers_of(options) / 4);
  const auto data =
      feed_population(options, [=](std::uint64_t user) { return user <= readers ? follows_per_reader : 4; });
  BV_ASSIGN(const auto node, populated_node::start(options.folder + "/node", data, readers + 1, connections));
  const auto page_request = [&](std::uint64_t number) {
    const auto reader = 1 + number % readers;
    return home_page_request(node.login(reader), (reader + number / readers) % 2 == 0);
  };
  const auto is_full_page = [](std::uint64_t, std::string_view page, float) {
    return count_occurrences(page, numbered_text_prefix) == posts_per_home_page;
  };
  BV_ASSIGN(const auto uncached,
            node.send(
                connections, [&](auto number) { return number < readers ? page_request(number) : ""; }, is_full_page));

  // New posts keep the cache changing.
  std::vector<float> cached_ms;
  const auto deadline = wall_seconds() + options.seconds;
  const auto is_post = [](std::uint64_t number) { return number % requests_per_post == requests_per_post - 1; };
  const auto page_or_post = [&](std::uint64_t number) -> std::string {
    if (number > 0 && wall_seconds() > deadline) return {};
    if (!is_post(number)) return page_request(number);
    return post_request(node.login(number % readers), "new-" + std::to_string(number));
  };
  const auto record_page = [&](std::uint64_t number, std::string_view response, float latency_ms) {
    if (is_post(number)) return true;
    cached_ms.push_back(latency_ms);
    return is_full_page(number, response, latency_ms);
  };
  const auto cpu_before = cpu_seconds_of(node.pid());
  BV_TRY(node.send(connections, page_or_post, record_page));
  const auto node_cpu_s = cpu_seconds_of(node.pid()) - cpu_before, p99_ms = quantile(cached_ms, 0.99);
  return bench_result{.name = "feed",
                      .value = p99_ms,
                      .unit = "ms",
                      .reference = "p99 of uncached pages",
                      .reference_value = uncached.p99_ms,
                      .ratio = p99_ms / uncached.p99_ms,
                      .p50_ms = quantile(cached_ms, 0.5),
                      .p99_ms = p99_ms,
                      .cpu_us_per_op = node_cpu_s * 1e6 / static_cast<double>(cached_ms.size()),
                      .in_flight = connections,
                      .durability = "fsync",
                      .seed = options.seed,
                      .checks = {fmt::format("{} uncached and {} cached pages had 20 decrypted posts each", readers,
                                             cached_ms.size())}};
}

result<bench_result> run_feed_fan_out(const bench_options& options) {
  constexpr std::uint32_t connections = 32;
  const auto followers = followers_of(options), online = followers / 10;
  const auto data = feed_population(options, [](std::uint64_t) { return 2; });
  BV_ASSIGN(const auto node, populated_node::start(options.folder + "/node", data, followers + 1, online));
  const auto page_of_online_user = [&](std::uint64_t number) {
    return number < online ? home_page_request(node.login(number + 1), false) : "";
  };
  BV_TRY(node.send(connections, page_of_online_user, containing(std::string(numbered_text_prefix))));
  BV_ASSIGN(auto delays_ms, stream_delays_ms(node, online));

  // Reading all pages takes longer than a second. In random order, those of the first second are a fair sample.
  std::vector<std::uint64_t> order(followers);
  std::iota(order.begin(), order.end(), 1);
  std::ranges::shuffle(order, std::minstd_rand(options.seed));
  const auto start = wall_seconds();
  BV_TRY(ask_once(node.port(), post_request(node.login(0), "newest-post")));
  const auto acknowledged_ms = (wall_seconds() - start) * 1e3;
  std::uint64_t pages_in_first_second = 0;
  const auto page_of_follower = [&](std::uint64_t number) {
    return number < followers ? home_page_request(node.login(order[number]), false) : "";
  };
  BV_TRY(node.send(connections, page_of_follower, [&](std::uint64_t, std::string_view page, float) {
    pages_in_first_second += wall_seconds() - start <= 1;
    return json_text_after(page, R"("postId":")") == "newest-post";
  }));
  return bench_result{
      .name = "feed-fan-out",
      .value = std::max(acknowledged_ms, quantile(delays_ms, 1)),
      .unit = "ms",
      .p50_ms = quantile(delays_ms, 0.5),
      .p99_ms = quantile(delays_ms, 0.99),
      .in_flight = online,
      .durability = "fsync",
      .seed = options.seed,
      .checks = {
          fmt::format("each of {} event streams received each post once", online),
          fmt::format("the home pages of all {} followers began with the new post; {} were read within 1 s of it",
                      followers, pages_in_first_second)}};
}

}  // namespace bv::bench
