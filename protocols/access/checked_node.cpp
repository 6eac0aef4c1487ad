#include "protocols/access/checked_node.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "protocols/access/callers/account_guards.hpp"
#include "protocols/access/callers/current_rights.hpp"
#include "protocols/access/callers/link_tokens.hpp"
#include "protocols/access/configured_mailer.hpp"
#include "protocols/access/keys/json_escapes.hpp"
#include "protocols/access/oauth/oauth.hpp"
#include "protocols/access/pages/pages.hpp"
#include "protocols/access/store/joined_guests.hpp"
#include "protocols/edge/door/sealed_node.hpp"
#include "protocols/edge/shares/bulkhead.hpp"
#include "protocols/http_client/guard.hpp"
#include "protocols/local/isolation.hpp"
#include "runtime/cluster/features.hpp"
#include "runtime/partial/deferred_reads.hpp"
#include "runtime/shard_of.hpp"
#include "runtime/upgrading.hpp"
#include "storage/backup/files.hpp"

namespace bv::access {
namespace {

using namespace std::chrono_literals;

constexpr unsigned waiting_threads = 8, hashing_threads = 2;
constexpr std::size_t look_ups_waiting_max = 4096, forms_waiting_max = 128, mails_waiting_max = 1000,
                      issuer_events_at_once = 10'000;
constexpr edge::shared_limit look_up_queue{"look_ups", "overloaded", "queued credential checks", 1000, true},
    form_queue{"logins", "too_many_queries", "queued logins", 1000, true},
    mail_queue{"login_mails", "overloaded", "queued sign-up and reset e-mails", 60'000, true};
constexpr std::chrono::seconds sso_response_timeout{5};
constexpr std::size_t sso_response_size_bytes_max = 1 << 20;
constexpr duration between_gossip = 100ms, between_looks_at_keys = 1h, after_failed_look = 1s;
constexpr const char* key_fingerprint_file = "/key-file-fingerprint";

/// The fingerprint of the key file that the data belongs to; empty if there has been none.
result<std::string> key_file_of(runtime::event_log& log, const std::string& data_dir) {
  if (!log.holds(runtime::shard_of(issuer_entity(), log.shard_count()))) return recorded_key_fingerprint(data_dir);
  BV_ASSIGN(const auto events, log.history(issuer_entity(), 0, issuer_events_at_once));
  for (const auto& one : events) {
    identity::issuer::event happened;
    BV_TRY(identity::issuer::contract::decode(one.payload, happened));
    if (const auto* const added = std::get_if<identity::issuer::keys_added>(&happened)) return added->key_file;
  }
  return "";
}

/// Null if the program does not have it.
std::shared_ptr<const runtime::query_handler> query_named(const edge::node_behind& node, std::string_view name) {
  const auto found = std::ranges::find(node.queries, name, [](const auto& query) { return query->contract().name(); });
  return found == node.queries.end() ? nullptr : *found;
}

/// Sagas copy text, such as the reason for a cancellation, into personal fields without encrypting it. Ciphertext in
/// that text would be decrypted when the field is read.
result<void> check_no_ciphertext_for_saga(const runtime::command_request& request) {
  if (request.entity.type() != "saga" || without_json_escapes(request.command).find(sealed_prefix) == bytes::npos)
    return {};
  return failure(error_kind::invalid, "ciphertext_not_allowed", "a command to a saga must not contain `sealed:`");
}

settings access_settings_of(const edge::environment& around) {
  auto chosen = around.config.of<settings>();
  chosen.reserved_principal_prefixes = around.reserved_principal_prefixes;
  return chosen;
}

std::shared_ptr<edge::bulkhead> shares_of_queue(const edge::environment& around, const edge::shared_limit& limit,
                                                std::size_t capacity) {
  return std::make_shared<edge::bulkhead>(limit, capacity, around.config.of<edge::shares>());
}

/// A hash is slow and the queue is served in order, so a large share would delay other logins by many seconds.
std::shared_ptr<edge::bulkhead> shares_of_forms(const edge::environment& around) {
  constexpr std::uint32_t address_percent_max = 15;
  auto each = around.config.of<edge::shares>();
  each.address_percent = std::min(each.address_percent, address_percent_max);
  return std::make_shared<edge::bulkhead>(form_queue, forms_waiting_max, std::move(each));
}

result<void> check_sso_roles(const sso_settings& sso, const role_book& roles) {
  for (const auto& [name, provider] : sso.providers)
    for (const auto& rule : provider.roles)
      if (const auto known = roles.check_roles({rule.role}); !known)
        return config::refused("[sso." + name + "] roles: " + known.error().message);
  return {};
}

}  // namespace

/// Holds back commands that would do harm. A node of an earlier version knows no people, and would take "bob by sam" for
/// a name. One that has joined a cluster with another key file would seal what nobody else can open.
class checked_node::careful_gateway final : public runtime::gateway {
 public:
  explicit careful_gateway(const edge::node_behind& node)
      : behind_(node.entities), cluster_(node.cluster), upgraded_(!node.others) {}

  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    if (wrong_key_file)
      return answer(failure(error_kind::unavailable, "wrong_key_file",
                            "this node's [access] key_file does not match the data; nothing was done"));
    if (!upgraded_) upgraded_ = cluster_().feature_level >= level_of(runtime::feature::access);
    if (upgraded_) return behind_.ask(std::move(request), std::move(answer));
    answer(failure({error_kind::unavailable,
                    "cluster_upgrading",
                    "auth mode jwt accepts commands only after every node is upgraded; nothing was done",
                    {},
                    1000}));
  }
  void view(runtime::view_request request, runtime::view_handler answer) override {
    behind_.view(std::move(request), std::move(answer));
  }
  void when_current(timestamp deadline, std::function<void(result<void>)> done) override {
    behind_.when_current(deadline, std::move(done));
  }

  std::atomic<bool> wrong_key_file{false};

 private:
  runtime::gateway& behind_;
  const std::function<runtime::cluster_status()> cluster_;
  std::atomic<bool> upgraded_;
};

std::string recorded_key_fingerprint(const std::string& data_dir) {
  std::string fingerprint;
  std::ifstream(data_dir + key_fingerprint_file) >> fingerprint;
  return fingerprint;
}

result<void> expected_key_file::check_may_create() const {
  if (!fingerprint.empty())
    return failure(error_kind::invalid, "wrong_key_file",
                   "the key file for this data is missing; restore it from your copy", path);
  if (is_passive)
    return failure(error_kind::invalid, "key_file_unreadable",
                   "a node of a follower region needs a copy of the primary region's key file", path);
  if (is_in_cluster)
    return failure(error_kind::invalid, "key_file_unreadable",
                   "all nodes of a cluster need a copy of the same key file; create it with `bv access init FILE`",
                   path);
  return {};
}

result<void> expected_key_file::check_matches(const keyring& keys) const {
  if (!fingerprint.empty() && fingerprint != keys.fingerprint())
    return failure(error_kind::invalid, "wrong_key_file", "this data belongs to another key file", path);
  return {};
}

result<std::shared_ptr<checked_node>> checked_node::make(const edge::environment& around, const edge::node_behind& node,
                                                         const role_book& roles) {
  const auto my_keys = query_named(node, "MyKeys");
  if (!my_keys) return config::refused("auth mode jwt needs a program that includes the identity domain");
  BV_TRY(check_sso_roles(around.config.of<sso_settings>(), roles));
  const auto& path = around.config.of<settings>().key_file;
  BV_ASSIGN(const auto belongs_to, key_file_of(node.events, around.data_dir));
  const expected_key_file expected{path, belongs_to, around.is_passive, node.others != nullptr};
  if (std::error_code absent; !std::filesystem::exists(path, absent)) {
    BV_TRY(expected.check_may_create());
    BV_TRY(key_file::create(path));
    around.warn("a key file was created; keep a copy separate from the backups: without it no account can be read",
                {{"file", path}});
  }
  // An erasure in a drill must not destroy a key in production's file.
  BV_ASSIGN(auto file, local::is_isolated() ? key_file::open_copy(path) : key_file::open(path));
  auto made = std::make_shared<checked_node>(around, node, roles, std::move(file), my_keys);
  BV_TRY(expected.check_matches(*made->keys_));
  return made;
}

checked_node::checked_node(const edge::environment& around, const edge::node_behind& node, const role_book& roles,
                           std::unique_ptr<key_file> file, std::shared_ptr<const runtime::query_handler> my_keys)
    : chosen_(access_settings_of(around)),
      warn_(around.warn),
      ready_(around.ready),
      is_passive_(around.is_passive),
      data_dir_(around.data_dir),
      log_(node.events),
      others_(node.others),
      my_keys_(std::move(my_keys)),
      keys_(std::make_shared<keyring>(std::move(file))),
      limits_(std::make_shared<edge::throttle>(around.config.of<edge::rate_limits>(), edge::machine_time,
                                               others_ != nullptr)),
      revoked_(log_, node.replicas),
      careful_(std::make_shared<careful_gateway>(node)),
      watched_(revoked_.in_front_of(*careful_)),
      opened_(edge::sealing(*watched_, edge::contract_book(node.aggregates), keys_, edge::opened_for::the_node)),
      kept_(*opened_),
      audit_(std::make_shared<audit_writer>(*careful_)),
      signing_(kept_, *keys_, chosen_.key_notice),
      secrets_(around.config.of<vault_settings>(), chosen_.authority,
               [this](const error& why) { warn_(why.message, {}); }),
      mailer_(make_mailer(around.config, around.data_dir, secrets_)),
      around_{chosen_,
              roles,
              kept_,
              *keys_,
              signing_,
              revoked_,
              *limits_,
              secrets_,
              *my_keys_,
              [audit = audit_](const edge::noteworthy& what) { audit->note(what, edge::machine_time()); },
              [this](smtp::letter what, const std::string& address) {
                const auto& places = mailing_.places();
                const auto place = places->hold(edge::claimant::at(address, places->each()));
                return place && mailing_.run([this, held = *place, what = std::move(what)] {
                  if (const auto sent = mailer_->send(what); !sent)
                    warn_("an e-mail could not be sent", {{"why", sent.error().message}});
                });
              },
              &sso_},
      verifier_(around_, issuers_, waiting_),
      for_clients_(make_last_admin_guard(*watched_, around_, query_named(node, "ListPeople"), waiting_)),
      waiting_(waiting_threads, look_ups_waiting_max, shares_of_queue(around, look_up_queue, look_ups_waiting_max)),
      hashing_(hashing_threads, forms_waiting_max, shares_of_forms(around)),
      mailing_(1, mails_waiting_max, shares_of_queue(around, mail_queue, mails_waiting_max)) {
  const auto& proxy = around.config.of<http_client::outbound_settings>().proxy;
  for (const auto& one : chosen_.issuers)
    issuers_.emplace_back(one, chosen_, proxy, [this, name = one.name](const error& why) {
      warn_("cannot fetch an issuer's keys", {{"issuer", name}, {"why", describe(why)}});
    });
  const http_client::options http{.within = sso_response_timeout,
                                  .body_size_bytes_max = sso_response_size_bytes_max,
                                  .authority = chosen_.authority,
                                  .proxy = proxy};
  for (const auto& [name, provider] : around.config.of<sso_settings>().providers)
    sso_.all.emplace_back(
        name, provider, http, secrets_, around.config.of<edge::shares>(),
        [this](std::string_view which, std::string_view why) {
          warn_("single sign-on failed", {{"provider", std::string(which)}, {"why", std::string(why)}});
        });
  sso_.is_cluster_upgraded = [is_alone = !node.others, cluster = node.cluster] {
    return is_alone || cluster().feature_level >= runtime::level_after_0_3;
  };
  if (others_) others_->listen([limits = limits_](bytes_view news) { limits->hear(news); });
}

edge::checks checked_node::checks_of(const std::shared_ptr<checked_node>& self) {
  const auto vet = [self](const edge::caller&, runtime::command_request& request) {
    return check_no_ciphertext_for_saga(request).and_then(
        [&] { return check_assigned_roles(self->around_.roles, request); });
  };
  const auto look_up = [self](edge::past_caller who, std::function<void(result<std::optional<edge::bearer>>)> answer) {
    if (!self->waiting_.run([&env = self->around_, who = std::move(who), answer] { answer(current_rights(env, who)); }))
      answer(failure(error_kind::overloaded, "overloaded", "too many callers are being looked up"));
  };
  return {.verifies = {self, &self->verifier_},
          .limits = self->limits_,
          .audit = self->around_.audit,
          .keys = self->keys_,
          .through = {self, self->for_clients_.get()},
          .vets = vet,
          .current_rights = look_up,
          .joined_guests = std::bind_front(find_joined_guests, std::ref(*self->careful_)),
          .link_token = std::bind_front(make_link_token, std::cref(*self->keys_)),
          .look_ups = self->waiting_.places()};
}

void checked_node::add_source(const credential_source& source) {
  revoked_.add_interests(source.revoking_events);
  verifier_.add_source(source);
}

result<void> checked_node::add_routes(http::route_table& routes, const edge::guard& door) {
  site paths(around_, routes, waiting_, hashing_);
  if (chosen_.guests) add_guests(paths);
  if (!chosen_.provider) return paths.outcome();
  for (const auto add : {add_discovery, add_authorization, add_devices, add_tokens, add_token_uses, add_login,
                         add_links, add_account, add_second_factor})
    add(paths);
  if (chosen_.local_login) {
    add_local_login(paths);
    add_link_requests(paths);
  } else {
    add_local_login_refusals(paths);
  }
  add_sso_login(paths, sso_);
  add_key_making(paths, around_, door, waiting_);
  return paths.outcome();
}

/// After a failure, the node still finds a wrong key file once it is connected.
void checked_node::record_key_fingerprint(const std::string& fingerprint) const {
  if (!others_ || data_dir_.empty() || recorded_key_fingerprint(data_dir_) == fingerprint) return;
  const auto path = data_dir_ + key_fingerprint_file, temporary = path + ".part";
  std::error_code absent;
  std::filesystem::remove(temporary, absent);
  const auto written = storage::write_file(temporary, fingerprint + "\n", nullptr).and_then([&] {
    return storage::rename_durably(temporary, path);
  });
  if (!written) warn_("cannot record the key file's fingerprint", {{"why", describe(written.error())}});
}

/// From the first event on at each start: the key file may be a copy from before some of them.
result<void> checked_node::follow_issuer() {
  for (bool more = true; more;) {
    BV_ASSIGN(const auto events, log_.history(issuer_entity(), issuer_version_, issuer_events_at_once));
    for (const auto& one : events) {
      identity::issuer::event happened;
      BV_TRY(identity::issuer::contract::decode(one.payload, happened));
      if (const auto* const gone = std::get_if<identity::issuer::key_destroyed>(&happened))
        BV_TRY(keys_->erase(gone->tenant, gone->person));
      if (const auto* const added = std::get_if<identity::issuer::keys_added>(&happened))
        record_key_fingerprint(added->key_file);
      issuer_version_ = one.version;
    }
    more = events.size() == issuer_events_at_once;
  }
  BV_TRY(signing_.reload());
  return is_passive_ ? result<void>() : signing_.rotate_if_older(chosen_.key_age);
}

void checked_node::look_after_keys() {
  const auto ready = ready_ ? ready_() : result<void>();
  issuer_changed_ = ready ? revoked_.watch(issuer_entity()) : nullptr;
  const auto done = ready.and_then([this] { return follow_issuer(); });
  if (!done && done.error().code == "wrong_key_file") careful_->wrong_key_file = true;
  const bool is_repeated =
      std::exchange(issuer_was_unavailable_, runtime::is_deferred(done)) && runtime::is_deferred(done);
  if (ready && !done && done.error().code != "cluster_upgrading" && !is_repeated)
    warn_("cannot synchronize the keys with the log", {{"why", describe(done.error())}});
  keys_due_at_ = edge::machine_time() + (done ? between_looks_at_keys : ready ? after_failed_look : duration{});
  looking_after_keys_ = false;
}

bool checked_node::tick() {
  const bool more = revoked_.read_on();
  const auto now = edge::machine_time();
  const auto is_due = [now](timestamp due) { return due <= now || due > now + 2 * between_looks_at_keys; };
  if (!looking_after_keys_ && (is_due(keys_due_at_) || (issuer_changed_ && *issuer_changed_))) {
    looking_after_keys_ = true;
    if (!waiting_.run([this] { look_after_keys(); })) looking_after_keys_ = false;
  }
  if (now < gossip_due_at_ && gossip_due_at_ <= now + between_gossip) return more;
  gossip_due_at_ = now + between_gossip;
  if (const auto news = limits_->news(); !news.empty()) others_->spread(news);
  audit_->flush();
  for (auto& one : issuers_) one.keep_fresh();
  return more;
}

bool checked_node::has_wrong_key_file() const { return careful_->wrong_key_file; }

void checked_node::measure(edge::metrics& page) const {
  page.gauge("access_credentials_kept", "Verified tokens, API keys and cookies in the credential cache.",
             static_cast<double>(verifier_.kept()));
  page.counter("access_audit_lost_total", "Audit entries dropped because the buffer was full.",
               static_cast<double>(audit_->lost()));
}

void checked_node::stop() {
  for (auto& provider : sso_.all) provider.stop();
  hashing_.stop();
  waiting_.stop();
  issuers_.clear();
  mailing_.stop();
  audit_->close(2s);
}

}  // namespace bv::access
