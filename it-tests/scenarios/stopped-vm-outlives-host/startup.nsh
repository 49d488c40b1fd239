@echo -off
if not exist fs0:\stored then
    bcfg boot add 9 fs0:\loader.efi qf-entry-win
    echo yes > fs0:\stored
endif
bcfg boot dump
echo end-of-entries
