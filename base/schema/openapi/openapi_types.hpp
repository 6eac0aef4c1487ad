#pragma once

#include <boost/json/object.hpp>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "base/schema/types.hpp"

namespace bv::schema {

/// The types of contracts as JSON Schemas (draft 2020-12, which OpenAPI 3.1 uses) under #/components/schemas. Only
/// openapi*.cpp sees this header.
///
/// Who writes a value decides what must be there. The server gives every field that has no reason to be absent: typed
/// clients need not look. Clients leave out what has a default. A struct that both write has two schemas where they
/// differ: common.Money in answers, common.MoneyInput in requests.
class component_schemas {
 public:
  /// Says that answers or events will hold the type. For all of them, before the first schema is asked for.
  void expect_in_answers(const struct_type& type);

  /// {"$ref": …} to the schema of a struct in an answer or event, which is added with all that it refers to.
  boost::json::object reference(const struct_type& type) { return reference(type, {writer::server}); }

  /// A command's parameters without those that the path gives. `keeps_what_is_left_out`: a PATCH, in which null takes
  /// a value away.
  boost::json::object body_schema(const struct_type& type, std::span<const std::string> given_by_path,
                                  bool keeps_what_is_left_out);

  /// Of a field that a path or a query string gives.
  boost::json::object parameter_schema(const field& of);

  void add(std::string_view name, boost::json::object schema) { all_[name] = std::move(schema); }
  boost::json::object take() { return std::move(all_); }

 private:
  enum class writer : std::uint8_t { server, client };
  struct role {
    writer by = writer::server;
    bool is_body = false;  ///< the outermost struct of a request
    bool patches = false;
  };

  boost::json::object reference(const struct_type& type, role as);
  boost::json::object struct_schema(const struct_type& type, role as, std::span<const std::string> left_out);
  boost::json::object union_schema(const struct_type& type, role as);
  boost::json::object member_schema(const field& of, role as);
  boost::json::object value_schema(const field& of, kind kind_of_value, role as);
  std::string name_of(const struct_type& type, role as) const;

  std::set<std::string> answered_;
  boost::json::object all_;
};

/// commerce.cart.AddItem: the file and the struct.
std::string component_name(const struct_type& type);

/// "examples" must be JSON; the contracts' tests see to it.
boost::json::value example_of(const field& of);

}  // namespace bv::schema
