// One user's decisions. Other users and all posts are looked up in the read model. If a lookup leads to a rejection,
// the runtime waits for the read model and decides again, so only an acceptance can rest on an outdated row. The read
// model therefore ignores an event about a post that was deleted in the meantime.
#include "actors/feed/contracts/user.hpp"

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/stamp.hpp>
#include <bitvelocity/text.hpp>

#include "actors/feed/views/keys.hpp"
#include "actors/feed_aggregates.hpp"

namespace bv::feed::user {
namespace {

constexpr std::size_t follows_max = 5000, mutes_max = 1000, blocks_max = 1000;
/// The state covers blocks and post IDs that the read model may not have yet. Older ones are looked up.
constexpr std::size_t recent_blockers_max = 100, recent_posts_max = 100;

using events = std::vector<event>;
using contacts = decltype(state::follows);

/// The inputs of one decision.
struct request {
  const state& current;
  const context& ctx;
  std::string stamp = next_stamp(current.stamp, ctx);

  [[nodiscard]] std::string_view self() const { return ctx.self.id(); }
  [[nodiscard]] std::optional<stored::content> content(std::string_view writer, std::string_view post_id) const {
    return lookup<stored::content>(ctx, view_name, keys::content(writer, post_id));
  }
};

bool has(const contacts& list, std::string_view id) { return list.find(id) != nullptr; }

result<void> require_text(const std::string& text, const std::string& what) {
  if (!text_search(text).empty()) return {};
  return malformed("text_blank", what + " must have a visible character");
}

result<void> require_profile(const request& req) {
  if (!req.current.name.empty()) return {};
  return retryable(rejected("profile_missing", "create a feed profile first"));
}

/// False after the user's erasure.
bool has_profile(const request& req, const std::string& id) {
  return lookup<stored::profile>(req.ctx, view_name, keys::profile(id)).has_value();
}

result<void> require_other_user(const request& req, const std::string& id) {
  if (id == req.self()) return malformed("user_is_self", "you cannot follow, mute or block yourself");
  if (has_profile(req, id)) return {};
  return unknown("profile_unknown", "there is no feed profile '" + id + "'");
}

result<void> require_no_block(const request& req, const std::string& other) {
  if (has(req.current.blocks, other)) return retryable(rejected("user_blocked", "you have blocked " + other));
  if (has(req.current.blockers, other) || lookup<stored::ref>(req.ctx, view_name, keys::blocked(other, req.self())))
    return retryable(rejected("user_blocked", other + " has blocked you"));
  return {};
}

result<void> require_room(std::size_t count, std::size_t count_max, const std::string& verb) {
  if (count <= count_max) return {};
  return rejected("contacts_full", "you can " + verb + " at most " + std::to_string(count_max) + " users");
}

auto no_post(std::string_view writer, const std::string& post_id) {
  return unknown("post_unknown", std::string(writer) + " has no post '" + post_id + "'");
}

result<stored::content> require_post(const request& req, std::string_view writer, const std::string& post_id) {
  auto content = req.content(writer, post_id);
  if (!content || content->deleted) return no_post(writer, post_id);
  return *std::move(content);
}

/// Whether the user may like the post or comment on it.
result<void> require_reachable_author(const request& req, const std::string& writer, const std::string& post_id) {
  if (!has_profile(req, writer)) return no_post(writer, post_id);
  return require_no_block(req, writer);
}

/// A retry has no effect, even after the runtime has forgotten the command.
decision<event> publish(const request& req, const std::string& post_id, const stored::content& draft, event evt) {
  if (post_id == "." || post_id == "..")
    return malformed("post_id_invalid", "a URL cannot contain the ID '" + post_id + "'");
  BV_TRY(require_text(draft.text, "the text"));
  BV_TRY(require_profile(req));
  const auto existing = req.content(req.self(), post_id);
  if (!existing && req.current.recent_posts.find(post_id) == nullptr) return events{std::move(evt)};
  if (existing && existing->text == draft.text && existing->parent == draft.parent &&
      existing->promoted_until == draft.promoted_until && existing->link == draft.link)
    return events{};
  return rejected("post_exists", "you already have another post with the ID '" + post_id + "'");
}

decision<event> withdraw(const request& req, const std::string& post_id, bool by_staff) {
  const auto content = req.content(req.self(), post_id);
  if (!content) return no_post(req.self(), post_id);
  return content->deleted ? events{} : events{deleted{post_id, by_staff, req.stamp}};
}

events end_follow(const request& req, const std::string& other) {
  return has(req.current.follows, other) ? events{follows_set{{other}, false, req.stamp}} : events{};
}

void set_contact(contacts& list, const std::string& id, bool listed) { listed ? list.insert({id}) : list.erase(id); }

void remember_post(state& current, const std::string& post_id) {
  current.recent_posts.put({post_id});
  if (current.recent_posts.size() > recent_posts_max) current.recent_posts.erase(current.recent_posts.front().id);
}

void apply(state& current, const posted& evt) { remember_post(current, evt.post_id); }
void apply(state& current, const commented& evt) { remember_post(current, evt.comment_id); }
void apply(state& current, const promoted& evt) { remember_post(current, evt.post_id); }
void apply(state& current, const profile_set& evt) {
  current.name = evt.name;
  current.bio = evt.bio;
}
void apply(state& current, const follows_set& evt) {
  for (const auto& id : evt.users) set_contact(current.follows, id, evt.following);
}
void apply(state& current, const mute_set& evt) { set_contact(current.mutes, evt.user, evt.muted); }
void apply(state& current, const block_set& evt) { set_contact(current.blocks, evt.user, evt.blocked); }
void apply(state& current, const muted_words_set& evt) { current.muted_words = evt.words; }
void apply(state& current, const block_noted& evt) {
  set_contact(current.blockers, evt.blocker, evt.blocked);
  if (current.blockers.size() > recent_blockers_max) current.blockers.erase(current.blockers.front().user);
}
/// The other events change only the read model.
void apply(state&, const auto&) {}

}  // namespace

decision<event> decide(const state& current, const set_profile& cmd, const context& ctx) {
  const request req{current, ctx};
  BV_TRY(require_text(cmd.name, "the name"));
  if (current.name == cmd.name && current.bio == cmd.bio) return events{};
  const profile_set evt{cmd.name, cmd.bio, req.stamp};
  return current.name.empty() ? events{joined{req.stamp}, evt} : events{evt};
}

decision<event> decide(const state& current, const post& cmd, const context& ctx) {
  const request req{current, ctx};
  return publish(req, cmd.post_id, {.text = cmd.text}, posted{cmd.post_id, cmd.text, req.stamp});
}

decision<event> decide(const state& current, const comment& cmd, const context& ctx) {
  const request req{current, ctx};
  BV_ASSIGN(const auto parent, require_post(req, cmd.author, cmd.post_id));
  if (parent.parent != 0) return rejected("comment_nested", "a comment cannot have comments; comment on its post");
  BV_TRY(require_reachable_author(req, cmd.author, cmd.post_id));
  return publish(req, cmd.comment_id, {.text = cmd.text, .parent = parent.number},
                 commented{cmd.author, cmd.post_id, cmd.comment_id, cmd.text, req.stamp});
}

decision<event> decide(const state& current, const promote& cmd, const context& ctx) {
  const request req{current, ctx};
  if (cmd.until <= ctx.now) return malformed("promotion_past", "a promotion must end in the future", "promote.until");
  return publish(req, cmd.post_id, {.text = cmd.text, .promoted_until = cmd.until, .link = cmd.link},
                 promoted{cmd.post_id, cmd.text, cmd.link, cmd.until, req.stamp});
}

decision<event> decide(const state& current, const edit& cmd, const context& ctx) {
  const request req{current, ctx};
  BV_TRY(require_text(cmd.text, "the text"));
  BV_ASSIGN(const auto content, require_post(req, req.self(), cmd.post_id));
  if (content.parent != 0)
    if (const auto parent = lookup<stored::item>(ctx, view_name, keys::item(content.parent)))
      BV_TRY(require_no_block(req, parent->author));
  return events{edited{cmd.post_id, cmd.text, req.stamp}};
}

decision<event> decide(const state& current, const delete_post& cmd, const context& ctx) {
  return withdraw({current, ctx}, cmd.post_id, false);
}

decision<event> decide(const state& current, const remove_post& cmd, const context& ctx) {
  return withdraw({current, ctx}, cmd.post_id, true);
}

decision<event> decide(const state& current, const like& cmd, const context& ctx) {
  const request req{current, ctx};
  BV_TRY(require_profile(req));
  BV_TRY(require_post(req, cmd.author, cmd.post_id));
  if (cmd.liked) BV_TRY(require_reachable_author(req, cmd.author, cmd.post_id));
  return events{like_set{cmd.author, cmd.post_id, cmd.liked, req.stamp}};
}

decision<event> decide(const state& current, const follow& cmd, const context& ctx) {
  const request req{current, ctx};
  BV_TRY(require_profile(req));
  std::vector<std::string> changed;
  for (const auto& id : cmd.users) {
    if (has(current.follows, id) == cmd.following || std::ranges::find(changed, id) != changed.end()) continue;
    if (cmd.following) {
      BV_TRY(require_other_user(req, id));
      BV_TRY(require_no_block(req, id));
    }
    changed.push_back(id);
  }
  if (changed.empty()) return events{};
  if (cmd.following) BV_TRY(require_room(current.follows.size() + changed.size(), follows_max, "follow"));
  return events{follows_set{std::move(changed), cmd.following, req.stamp}};
}

decision<event> decide(const state& current, const mute& cmd, const context& ctx) {
  const request req{current, ctx};
  if (has(current.mutes, cmd.user) == cmd.muted) return events{};
  if (cmd.muted) BV_TRY(require_other_user(req, cmd.user));
  if (cmd.muted) BV_TRY(require_room(current.mutes.size() + 1, mutes_max, "mute"));
  return events{mute_set{cmd.user, cmd.muted, req.stamp}};
}

decision<event> decide(const state& current, const block& cmd, const context& ctx) {
  const request req{current, ctx};
  if (has(current.blocks, cmd.user) == cmd.blocked) return events{};
  if (cmd.blocked) BV_TRY(require_other_user(req, cmd.user));
  if (cmd.blocked) BV_TRY(require_room(current.blocks.size() + 1, blocks_max, "block"));
  auto all = end_follow(req, cmd.user);
  all.emplace_back(block_set{cmd.user, cmd.blocked, req.stamp});
  return all;
}

decision<event> decide(const state& current, const note_block& cmd, const context& ctx) {
  const request req{current, ctx};
  auto all = cmd.blocked && !mutated("feed-block-keeps-follower") ? end_follow(req, cmd.blocker) : events{};
  all.emplace_back(block_noted{cmd.blocker, cmd.blocked, req.stamp});
  return all;
}

decision<event> decide(const state& current, const mute_words& cmd, const context& ctx) {
  const request req{current, ctx};
  for (const auto& muted : cmd.words) BV_TRY(require_text(muted.text, "a muted word"));
  return current.muted_words == cmd.words ? events{} : events{muted_words_set{cmd.words, req.stamp}};
}

decision<event> decide(const state& current, const mute_thread& cmd, const context& ctx) {
  const request req{current, ctx};
  BV_TRY(require_post(req, cmd.author, cmd.post_id));
  return events{thread_mute_set{cmd.author, cmd.post_id, cmd.muted, req.stamp}};
}

decision<event> decide(const state& current, const mark_read& cmd, const context& ctx) {
  const request req{current, ctx};
  BV_TRY(require_post(req, cmd.author, cmd.post_id));
  return events{position_set{cmd.author, cmd.post_id, req.stamp}};
}

decision<event> decide(const state& current, const report& cmd, const context& ctx) {
  const request req{current, ctx};
  BV_TRY(require_post(req, cmd.author, cmd.post_id));
  return events{reported{cmd.author, cmd.post_id, cmd.reason, cmd.note, req.stamp}};
}

decision<event> decide(const state& current, const dismiss& cmd, const context& ctx) {
  const request req{current, ctx};
  BV_TRY(require_post(req, cmd.author, cmd.post_id));
  return events{dismissed{cmd.author, cmd.post_id, req.stamp}};
}

/// Every event also advances the user's clock, unless it is an older one from the other region.
void evolve(state& current, const auto& evt) {
  apply(current, evt);
  current.stamp = std::max(current.stamp, evt.stamp);
}

}  // namespace bv::feed::user

bv::aggregate bv::feed::make_user() { return make_aggregate<user::contract>(); }
