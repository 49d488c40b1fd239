<domainbackup mode='push'>
  <incremental>first</incremental>
  <disks><disk name='vda' type='file'><target file='/qf/vm/increment'/></disk></disks>
</domainbackup>
