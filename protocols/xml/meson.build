# An XML reader for S3 and SOAP.
connector_sources += files('encoding.cpp', 'xml.cpp')
connector_needs += dependency('libxml-2.0')
