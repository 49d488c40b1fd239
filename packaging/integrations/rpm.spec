Requires: /usr/bin/curl, jq, libxml2
