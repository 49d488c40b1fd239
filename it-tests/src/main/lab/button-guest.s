# A boot sector that powers off at the second press of the ACPI power button, like Windows with a sleeping display.
# Sector 1 of its disk holds two 32-bit numbers: its boots, and its clean shutdowns.
.code16
.globl _start
_start:
    xor %ax, %ax
    mov %ax, %ds
    mov %ax, %es
    mov $0x201, %ax             # read one sector
    call disk
    incl 0x8000
    call write
    mov $0x602, %dx             # PM1 enable, where SeaBIOS has put it
    mov $0x100, %ax             # the power button
    out %ax, %dx
    sti
    call press
    call press
    incl 0x8004
    call write
    mov $0x604, %dx             # PM1 control
    mov $0x2000, %ax            # soft off
    out %ax, %dx
off:
    hlt
    jmp off

press:
    hlt
    mov $0x600, %dx             # PM1 status
    in %dx, %ax
    and $0x100, %ax
    jz press
    out %ax, %dx                # acknowledges it
    ret

write:
    mov $0x301, %ax
disk:
    mov $2, %cx
    mov $0x80, %dx
    mov $0x8000, %bx
    int $0x13
    ret

.org 510
.word 0xaa55
