Requires: /usr/bin/curl, diffutils, jq, libxml2
