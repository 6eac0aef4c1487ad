#include "protocols/grpc/proto/standard_files.hpp"

namespace bv::grpc {
namespace {

constexpr auto many = proto_field::label::repeated, either = proto_field::label::of_oneof;

proto_file health_file() {
  proto_file file{"grpc/health/v1/health.proto", "grpc.health.v1"};
  const auto request = file.full("HealthCheckRequest"), response = file.full("HealthCheckResponse");
  file.messages = {{"HealthCheckRequest", {}, {{"service", 1, "string"}}},
                   {"HealthCheckResponse",
                    {},
                    {{"status", 1, response + ".ServingStatus"}},
                    {},
                    {{"ServingStatus", {"UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN"}}}}};
  file.service = {"Health", {}, {{"Check", request, response}, {"Watch", request, response, {}, true}}};
  return file;
}

proto_file reflection_file(const std::string& version) {
  proto_file file{"grpc/reflection/" + version + "/reflection.proto", "grpc.reflection." + version};
  const auto request = file.full("ServerReflectionRequest");
  file.messages = {
      {"ServerReflectionRequest",
       {},
       {{"host", 1, "string"},
        {"file_by_filename", 3, "string", either},
        {"file_containing_symbol", 4, "string", either},
        {"file_containing_extension", 5, file.full("ExtensionRequest"), either},
        {"all_extension_numbers_of_type", 6, "string", either},
        {"list_services", 7, "string", either}},
       "message_request"},
      {"ExtensionRequest", {}, {{"containing_type", 1, "string"}, {"extension_number", 2, "int32"}}},
      {"ServerReflectionResponse",
       {},
       {{"valid_host", 1, "string"},
        {"original_request", 2, request},
        {"file_descriptor_response", 4, file.full("FileDescriptorResponse"), either},
        {"all_extension_numbers_response", 5, file.full("ExtensionNumberResponse"), either},
        {"list_services_response", 6, file.full("ListServiceResponse"), either},
        {"error_response", 7, file.full("ErrorResponse"), either}},
       "message_response"},
      {"FileDescriptorResponse", {}, {{"file_descriptor_proto", 1, "bytes", many}}},
      {"ExtensionNumberResponse", {}, {{"base_type_name", 1, "string"}, {"extension_number", 2, "int32", many}}},
      {"ListServiceResponse", {}, {{"service", 1, file.full("ServiceResponse"), many}}},
      {"ServiceResponse", {}, {{"name", 1, "string"}}},
      {"ErrorResponse", {}, {{"error_code", 1, "int32"}, {"error_message", 2, "string"}}}};
  file.service = {"ServerReflection",
                  {},
                  {{"ServerReflectionInfo", request, file.full("ServerReflectionResponse"), {}, true, true}}};
  return file;
}

}  // namespace

std::deque<proto_file> standard_files() {
  const std::vector<proto_field> time{{"seconds", 1, "int64"}, {"nanos", 2, "int32"}};
  std::deque<proto_file> all{{"google/protobuf/any.proto",
                              "google.protobuf",
                              {{"Any", {}, {{"type_url", 1, "string"}, {"value", 2, "bytes"}}}}},
                             {"google/protobuf/duration.proto", "google.protobuf", {{"Duration", {}, time}}},
                             {"google/protobuf/timestamp.proto", "google.protobuf", {{"Timestamp", {}, time}}},
                             {"google/rpc/error_details.proto",
                              "google.rpc",
                              {{"ErrorInfo", {}, {{"reason", 1, "string"}, {"domain", 2, "string"}}},
                               {"RetryInfo", {}, {{"retry_delay", 1, ".google.protobuf.Duration"}}},
                               {"BadRequest", {}, {{"field_violations", 1, ".google.rpc.FieldViolation", many}}},
                               {"FieldViolation", {}, {{"field", 1, "string"}, {"description", 2, "string"}}}}},
                             health_file(),
                             reflection_file("v1"),
                             reflection_file("v1alpha")};
  for (auto& one : all) one.standard = true;
  return all;
}

}  // namespace bv::grpc
