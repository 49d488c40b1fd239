#!/bin/sh
# qf-ipmitool ARGUMENT...: ipmitool for fence_ipmilan, which passes its password as an argument. Every user can read
# arguments, so the fence agent gets no password, and ipmitool takes it from IPMI_PASSWORD, which qf-power has set.
previous=
for word; do
  shift
  if [ "$word" = -P ]; then
    set -- "$@" -E
  elif [ "$previous" != -P ]; then
    set -- "$@" "$word"
  fi
  previous=$word
done
exec ipmitool "$@"
