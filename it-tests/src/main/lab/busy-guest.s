# A boot sector that changes every page of 128 MiB at each tick of the BIOS's timer, and counts its rounds at 0x8000.
# It runs only without KVM, because qemu's emulator does not check the 64 KiB limit of a real-mode segment.
.code16
.globl _start
_start:
    xor %ax, %ax
    mov %ax, %ds
    sti
round:
    mov $0x200000, %ebx
page:
    movb $1, (%ebx)
    add $4096, %ebx
    cmp $0x8200000, %ebx
    jb page
    incl 0x8000
    hlt
    jmp round

.org 510
.word 0xaa55
