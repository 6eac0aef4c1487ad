// covers: sagas/engine/apps/hidden_types.cpp
#include "actors/app_catalog.hpp"

#include <doctest/doctest.h>

#include <algorithm>

#include "sagas/engine/apps/hidden_types.hpp"

namespace bv {
namespace {

std::vector<runtime::event_interest> followed_by(const domain& hosted) {
  std::vector<runtime::event_interest> followed;
  for (const auto& view : hosted.views) std::ranges::copy(view.rules->interests(), std::back_inserter(followed));
  for (const auto& make : hosted.subscribers) std::ranges::copy(make({})->interests(), std::back_inserter(followed));
  for (const auto& rule : hosted.reactions) followed.push_back({rule.type});
  return followed;
}

TEST_CASE("applications: in no combination does a domain follow a type of an application that is off") {
  const auto catalog = built_in_catalog();
  for (unsigned combination = 0; combination < 1U << catalog.available.size(); ++combination) {
    app_names chosen;
    for (std::size_t i = 0; i < catalog.available.size(); ++i)
      if ((combination >> i & 1U) != 0) chosen.push_back(catalog.available[i]);
    const auto hosted = catalog.domains_for(catalog.resolve(chosen).value());
    for (const auto& part : hosted)
      for (const auto& interest : followed_by(part)) {
        INFO(to_toml_list(chosen), ": ", part.name, " follows ", interest.type);
        CHECK(find_domain_of(app_choice_of(hosted).off, interest.type) == nullptr);
      }
  }
}

TEST_CASE("applications: an added application hosts its domain and switches on what it requires") {
  app_catalog catalog{.domains = {domain("cards"), domain("mail")}};
  REQUIRE(catalog.add({{"loyalty", {.required = {"mailer"}, .domains = {"cards"}}}, {"mailer", {.domains = {"mail"}}}},
                      {"loyalty"}));
  CHECK(catalog.by_default == app_names{"loyalty", "mailer"});
  CHECK(catalog.domains_for({}).size() == 2);
  const auto hosted = catalog.domains_for(app_names{"mailer"});
  REQUIRE(hosted.size() == 1);
  CHECK(hosted.front().name == "mail");
}

TEST_CASE("applications: an invalid application is rejected with the cause") {
  const auto problem = [](const std::string& name, const app& described) {
    app_catalog catalog{.apps = {{"taken", {}}}};
    const auto added = catalog.add({{name, described}}, {name});
    return added ? std::string() : added.error().message;
  };
  for (const auto* name : {"", "none", "a,b", "Shop"})
    CHECK(problem(name, {}).find("needs a name") != std::string::npos);
  CHECK(problem("taken", {}).find("included already") != std::string::npos);
  CHECK(problem("club", {.required = {"absent"}}).find("requires the application \"absent\"") != std::string::npos);
  CHECK(problem("club", {.domains = {"absent"}}).find("lists the domain \"absent\"") != std::string::npos);
}

TEST_CASE("applications: the bare runtime has only types with the reserved prefix") {
  const auto hosted = built_in_catalog().domains_for(app_names());
  for (const auto& part : hosted)
    for (const auto& type : part.aggregates) CHECK(type->contract().name().starts_with("bv_"));
}

TEST_CASE("applications: a read model is rebuilt only if it gains or loses events") {
  const auto catalog = built_in_catalog();
  const auto revision = [&](const std::optional<app_names>& on, std::string_view name) {
    const auto hosted = catalog.domains_for(on);
    return std::ranges::find(hosted, name, &domain::name)->views.front().rules->revision();
  };
  CHECK(revision(app_names{"wallet"}, "bv_fraud") != revision({}, "bv_fraud"));
  CHECK(revision(app_names{"shop", "wallet"}, "bv_fraud") == revision({}, "bv_fraud"));
}

TEST_CASE("applications: a command to a hidden type fails instead of reaching a user's type of that name") {
  const auto respond = [](const runtime::logged_event&, bytes_view) {
    return std::vector<sagas::call>{{sagas::call::target::entity, "hidden", "a"},
                                    {sagas::call::target::entity, "own", "a"}};
  };
  auto hosted = domain("sender").reaction(sagas::reaction{.name = "send", .type = "own", .respond = respond});
  sagas::hide_types(hosted, {"hidden"}, nullptr);
  const auto requests = hosted.reactions.at(0).respond({}, {}).value();
  REQUIRE(requests.at(0).fault);
  CHECK(requests.at(0).fault->code == "app_off");
  CHECK_FALSE(requests.at(1).fault);
}

}  // namespace
}  // namespace bv
