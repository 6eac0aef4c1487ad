#include "protocols/access/operators/operations.hpp"

#include <algorithm>

#include "base/sha256.hpp"
#include "protocols/access/callers/api_keys.hpp"
#include "protocols/access/callers/people.hpp"
#include "protocols/access/config/tenant_url.hpp"
#include "protocols/access/operators/privacy.hpp"
#include "protocols/edge/ids.hpp"
#include "protocols/edge/principal.hpp"
#include "protocols/http_client/client.hpp"

namespace bv::access {
namespace {

tl::unexpected<error> bad_argument(std::string why, std::string key) {
  return failure(error_kind::invalid, "bad_arguments", std::move(why), std::move(key));
}

struct task {
  const environment& around;
  const json::object& said;
  std::string tenant;
  edge::stored_data& entities;
  runtime::event_log& log;
  const edge::door& door;
  const admin::running& now;
};

result<void> need_provider(const task& it) {
  return it.around.chosen.provider
             ? result<void>()
             : failure(error_kind::invalid, "no_provider", "this node has [access] provider = false");
}

/// `who`: a principal, or the address of a person.
result<subject> subject_of(const task& it) {
  const auto who = text_in(it.said, "who");
  if (const auto email = smtp::parse_email(who)) {
    BV_ASSIGN(const auto found, find_account(it.around, it.tenant, *email));
    if (found.is_there()) return subject{it.tenant, found.id};
    // Another issuer's principal may look like an address.
    if (!truth_in(it.said, "principal"))
      return failure(error_kind::not_found, "person_unknown",
                     "no user has this e-mail address; for a principal, use --principal");
  }
  BV_TRY(edge::believed_principal(who, "who"));
  return subject{it.tenant, who};
}

result<json::object> invite(const task& it) {
  BV_TRY(need_provider(it));
  BV_ASSIGN(const auto email, smtp::parse_email(text_in(it.said, "email")));
  const auto added = words_in(it.said, "roles");
  BV_TRY(it.around.roles.check_roles(added));
  BV_ASSIGN(const auto found, enrol(it.around, it.tenant, email, draw_person(), by_operator));
  auto roles = found.he.roles;
  std::ranges::copy_if(added, std::back_inserter(roles),
                       [&](const std::string& one) { return std::ranges::count(found.he.roles, one) == 0; });
  BV_TRY(it.around.kept.tell<person::contract>(it.tenant, found.id, person::set_roles{roles}, by_operator));
  if (truth_in(it.said, "without_codes"))
    BV_TRY(it.around.kept.tell<person::contract>(it.tenant, found.id, person::set_codes{}, by_operator));
  it.around.audit({it.tenant, by_operator, "access.invite", "bv_person/" + found.id, "ok", "admin", {}});
  return json::object{{"id", found.id},
                      {"roles", json::value_from(roles)},
                      {"link", url_of(it.around, tenant_url(it.around.chosen, it.tenant),
                                      {it.tenant, email, found.id, found.he.epoch})}};
}

/// https, or http on the person's own machine, or the scheme of an app as com.example.shop (RFC 8252 section 7).
bool can_redirect_to(const std::string& url) {
  return http_client::parse_trusted_url(url) ||
         schema::pattern(R"([a-z][a-z0-9-]*(\.[a-z0-9-]+)+:/[!"$-~]*)").matches(url);
}

result<json::object> register_client(const task& it) {
  BV_TRY(need_provider(it));
  known_client made{it.tenant, text_in(it.said, "id"), {}, {}};
  if (!is_name(made.name) || made.name == command_line_client)
    return bad_argument("a client id must be 1 to 32 lowercase letters, digits and hyphens, and must not be bv", "id");
  made.is = {text_in(it.said, "name"),
             words_in(it.said, "redirects"),
             words_in(it.said, "scopes"),
             words_in(it.said, "roles"),
             truth_in(it.said, "trusted"),
             truth_in(it.said, "device"),
             {},
             text_in(it.said, "secret_from")};
  BV_TRY(it.around.roles.check_scopes(made.is.scopes));
  BV_TRY(it.around.roles.check_roles(made.is.roles));
  for (const auto& one : made.is.redirects)
    if (!can_redirect_to(one))
      return bad_argument(one + " must be an https, loopback or app URI without a fragment", "redirects");
  const bool is_public = truth_in(it.said, "public");
  if (is_public && (!made.is.roles.empty() || !made.is.secret_from.empty()))
    return bad_argument("a public client cannot have a secret or roles", "public");
  if (!made.is.secret_from.empty())
    BV_TRY(parse_secret_place(made.is.secret_from).and_then([&](const std::string& place) {
      return it.around.secret.read(place);
    }));
  json::object told{{"client_id", made.id()}, {"issuer", it.around.chosen.url}};
  if (const auto secret = "bvs_" + edge::random_hex(32); !is_public && made.is.secret_from.empty()) {
    told["client_secret"] = secret;
    made.is.secret_hash = to_hex(sha256(secret));
  }
  BV_TRY(it.around.kept.tell<client::contract>(it.tenant, made.name, client::register_{made.is}, by_operator));
  return told;
}

result<json::object> make_key(const task& it) {
  key_wish wish{it.tenant, {}, text_in(it.said, "name"), words_in(it.said, "scopes"), words_in(it.said, "roles")};
  BV_ASSIGN(wish.owner, subject_of(it).map(&subject::principal));
  if (wish.owner == edge::anonymous || wish.owner.starts_with(person_prefix) != wish.roles.empty())
    return bad_argument("a service key needs a name and a role; a user's key always uses the user's roles", "roles");
  if (grounds unused; wish.roles.empty()) BV_TRY(active_person(it.around, it.tenant, wish.owner, unused));
  if (wish.scopes.empty()) wish.scopes = {"*:any"};
  wish.days = number_in(it.said, "days").value_or(wish.days);
  return make_api_key(it.around, wish, by_operator);
}

result<json::object> rotate_keys(const task& it) {
  BV_ASSIGN(const auto from, it.around.signing.rotate(truth_in(it.said, "now")));
  return json::object{{"signs_from", to_rfc3339(from)}};
}

privacy_request privacy_request_of(const task& it) {
  return {it.around,
          it.entities,
          it.log,
          it.door,
          it.now,
          it.tenant,
          text_in(it.said, "who"),
          truth_in(it.said, "principal")};
}

result<json::object> export_person(const task& it) { return export_personal_data(privacy_request_of(it)); }

result<json::object> erase_person(const task& it) {
  return erase_personal_data(privacy_request_of(it), truth_in(it.said, "force"));
}

class access_operation final : public admin::operation {
 public:
  using body = result<json::object> (*)(const task&);
  access_operation(std::string_view name, body does, const environment& around, edge::stored_data& entities,
                   runtime::event_log& log, const edge::door& door)
      : name_(name), does_(does), around_(around), entities_(entities), log_(log), door_(door) {}

  std::string_view name() const override { return name_; }
  bool alone() const override { return false; }
  result<json::object> run(const json::object& arguments, const admin::running& now) override {
    const auto tenant =
        arguments.contains("tenant") ? text_in(arguments, "tenant") : std::string(entity_key::default_tenant);
    if (!around_.chosen.has_tenant(tenant))
      return bad_argument("[access] tenants does not include " + tenant, "tenant");
    return does_({around_, arguments, tenant, entities_, log_, door_, now});
  }

 private:
  const std::string_view name_;
  const body does_;
  const environment& around_;
  edge::stored_data& entities_;
  runtime::event_log& log_;
  const edge::door& door_;
};

}  // namespace

void add_operations(std::vector<std::unique_ptr<admin::operation>>& all, const environment& around,
                    edge::stored_data& entities, runtime::event_log& log, const edge::door& door) {
  for (const auto& [name, does] : {std::pair{"access-invite", &invite},
                                   {"access-client", &register_client},
                                   {"access-key", &make_key},
                                   {"access-rotate", &rotate_keys},
                                   {"privacy-export", &export_person},
                                   {"privacy-erase", &erase_person}})
    all.push_back(std::make_unique<access_operation>(name, does, around, entities, log, door));
}

}  // namespace bv::access
