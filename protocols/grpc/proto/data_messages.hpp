#pragma once

#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/schema/contract.hpp"
#include "base/schema/foreign/names.hpp"
#include "protocols/grpc/proto/model.hpp"

namespace bv::grpc {

/// The structs and enums of contracts as messages and enums, each once, in a package for each file of the contracts: an
/// aggregate's is DOMAIN.TYPE.v1, any other bitvelocity.FILE.v1.
class data_messages {
 public:
  /// Both must outlive it.
  data_messages(std::deque<proto_file>& to, const std::vector<const schema::aggregate_contract*>& aggregates)
      : to_(to), aggregates_(aggregates) {}

  struct package {
    proto_file& file;
    schema::name_pool names = {};

    /// Under the name that is wanted, or one with a number if that is taken.
    proto_message& add(const std::string& wanted, std::string doc, std::vector<proto_field> fields = {}) {
      return file.messages.emplace_back(proto_message{names.claim(wanted), std::move(doc), std::move(fields)});
    }
  };

  /// What is asked for from here on is that aggregate's; null: a query's.
  void look_at(const schema::aggregate_contract* aggregate) { met_in_ = aggregate; }

  package& package_of(const std::string& home);
  /// Its whole name.
  std::string message(const schema::struct_type& of);
  /// Adds those that clients may know to a message that has none yet; `in` is its package.
  void add_fields(proto_message& to, const schema::struct_type& of, package& in);

 private:
  std::string type_of(const schema::field& of);
  std::string enumeration(const schema::enum_type& of);

  std::deque<proto_file>& to_;
  const std::vector<const schema::aggregate_contract*>& aggregates_;
  const schema::aggregate_contract* met_in_ = nullptr;
  std::map<std::string, package> packages_;
  std::map<std::string, std::string> made_;
};

/// Adds one of the platform's own. If a contract has taken its name, it gets "bv_" before it.
void add_own(proto_message& to, proto_field one);
/// STATUS_PAID, of the enum Status.
std::string value_name(const schema::enum_type& of, std::size_t ordinal);

}  // namespace bv::grpc
